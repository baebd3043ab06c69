package dev.store.spring.config;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.io.ResourceLoader;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Spring Boot's bootstrap context. Spring Boot 4 has moved its types to other packages without changing their methods, so
 * this class uses reflection, which lets one jar run on versions 3.5 and 4.
 *
 * @param context the {@code ConfigurableBootstrapContext}
 */
record Bootstrap(Object context) {
    private static final String BOOT = "org.springframework.boot.";
    static final boolean VERSION_4 =
            ClassUtils.isPresent(BOOT + "bootstrap.BootstrapRegistry", Bootstrap.class.getClassLoader());
    private static final String PACKAGE = VERSION_4 ? "bootstrap." : "";
    static final Class<?> TYPE = type(PACKAGE + "ConfigurableBootstrapContext");

    /** Returns the context of an event, a resolver or a loader. */
    static Bootstrap of(Object owner) {
        return new Bootstrap(Objects.requireNonNull(call(owner, "getBootstrapContext")));
    }

    static Bootstrap create() {
        return new Bootstrap(BeanUtils.instantiateClass(type(PACKAGE + "DefaultBootstrapContext")));
    }

    boolean has(Class<?> type) {
        return Boolean.TRUE.equals(call(context, "isRegistered", type));
    }

    <T> T get(Class<T> type) {
        return type.cast(Objects.requireNonNull(call(context, "get", type)));
    }

    /** Registers an object that is created on first use. */
    <T> void register(Class<T> type, Supplier<T> supplier) {
        call(
                context,
                "registerIfAbsent",
                type,
                call(type(PACKAGE + "BootstrapRegistry$InstanceSupplier"), "from", supplier));
    }

    /** Runs an action when the application context has been created. */
    void onClose(Consumer<ConfigurableApplicationContext> action) {
        ApplicationListener<ApplicationEvent> listener = event -> action.accept(
                (ConfigurableApplicationContext) Objects.requireNonNull(call(event, "getApplicationContext")));
        call(context, "addCloseListener", listener);
    }

    /** Adds the application's files and imports to an environment. */
    void loadConfigData(ConfigurableEnvironment environment, SpringApplication application) {
        Method applyTo = ClassUtils.getMethod(
                ConfigDataEnvironmentPostProcessor.class,
                "applyTo",
                ConfigurableEnvironment.class,
                ResourceLoader.class,
                TYPE,
                Collection.class);
        ReflectionUtils.invokeMethod(
                applyTo,
                null,
                environment,
                application.getResourceLoader(),
                context,
                application.getAdditionalProfiles());
    }

    /** Runs all environment post-processors, as the start of an application does. */
    void postProcess(ConfigurableEnvironment environment, SpringApplication application) {
        Object event = BeanUtils.instantiateClass(
                Objects.requireNonNull(ClassUtils.getConstructorIfAvailable(
                        ApplicationEnvironmentPreparedEvent.class,
                        TYPE,
                        SpringApplication.class,
                        String[].class,
                        ConfigurableEnvironment.class)),
                context,
                application,
                new String[0],
                environment);
        Class<?> listener = type((VERSION_4 ? "support" : "env") + ".EnvironmentPostProcessorApplicationListener");
        call(BeanUtils.instantiateClass(listener), "onApplicationEvent", event);
    }

    private static Class<?> type(String name) {
        return ClassUtils.resolveClassName(BOOT + name, Bootstrap.class.getClassLoader());
    }

    /** Calls the only public method of that name. The method is static if the target is a class. */
    private static @Nullable Object call(Object target, String name, @Nullable Object... arguments) {
        Class<?> type = target instanceof Class<?> given ? given : target.getClass();
        Method method = Arrays.stream(type.getMethods())
                .filter(one -> one.getName().equals(name))
                .findFirst()
                .orElseThrow();
        ReflectionUtils.makeAccessible(method);
        return ReflectionUtils.invokeMethod(method, target, arguments);
    }
}
