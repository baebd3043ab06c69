package dev.store.spring.config;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigUtils;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * A temporary application context that creates copies of the application's configurable beans from another environment:
 * the beans with {@code @ConfigurationProperties} or {@code @RefreshScope}. Their other dependencies are the real beans.
 *
 * <p>A bean with a destroy method may own something that cannot exist twice, such as a port, so it is not copied. For it and
 * for ordinary singletons, only the {@code @Value} injections are tried. A singleton is never refreshed, but a value that it
 * cannot take would fail the next start.
 */
final class TrialContext implements AutoCloseable {
    private final ConfigurableListableBeanFactory live;
    private final DetachedEnvironment environment;
    private final DefaultListableBeanFactory beans;
    private final GenericApplicationContext context;
    private final Set<String> copied = new LinkedHashSet<>();
    private final Map<String, Class<?>> notCopied = new LinkedHashMap<>();

    TrialContext(ConfigurableApplicationContext application, DetachedEnvironment environment) {
        this.live = application.getBeanFactory();
        this.environment = environment;
        // A parent context, unlike a parent factory, would get this context's events.
        this.beans = new DefaultListableBeanFactory(live);
        this.context = new GenericApplicationContext(beans);
        context.setClassLoader(application.getClassLoader());
        context.setEnvironment(environment);
        beans.setConversionService(live.getConversionService());
        boolean strict = live.getBeanNamesForType(PropertySourcesPlaceholderConfigurer.class, false, false).length > 0;
        beans.addEmbeddedValueResolver(
                strict ? environment::resolveRequiredPlaceholders : environment::resolvePlaceholders);
        AnnotationConfigUtils.registerAnnotationConfigProcessors(context);
        ConfigurationPropertiesBindingPostProcessor.register(context);
        context.refresh();
        for (String name : live.getBeanDefinitionNames()) {
            add(application, name);
        }
    }

    /** Returns whether a bean is in refresh scope, and is created when the application starts. */
    static boolean isEagerlyRefreshed(BeanDefinition definition) {
        return RefreshAutoConfiguration.REFRESH_SCOPE_NAME.equals(definition.getScope()) && !definition.isLazyInit();
    }

    private void add(ConfigurableApplicationContext application, String name) {
        RootBeanDefinition definition = (RootBeanDefinition) live.getMergedBeanDefinition(name);
        boolean scoped = RefreshAutoConfiguration.REFRESH_SCOPE_NAME.equals(definition.getScope());
        Object singleton = live.getSingleton(name);
        Class<?> type =
                scoped ? scopedType(name, definition) : singleton == null ? null : AopUtils.getTargetClass(singleton);
        if (type == null) {
            return;
        }
        ConfigurationPropertiesBean properties =
                singleton == null ? null : ConfigurationPropertiesBean.get(application, singleton, name);
        if ((!scoped && properties == null)
                || (scoped && definition.isLazyInit())
                || hasDestroyMethod(definition, type)) {
            notCopied.put(name, ClassUtils.getUserClass(type));
            return;
        }
        RootBeanDefinition copy = definition.cloneBeanDefinition();
        copy.setScope(BeanDefinition.SCOPE_SINGLETON);
        if (properties != null && properties.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT) {
            copy.setInstanceSupplier(() -> ConstructorBound.from(beans, name, type));
        }
        String visibleName = name;
        if (ScopedProxyUtils.isScopedTarget(name)) {
            // The copy takes the place of the proxy, so that other copies get it injected.
            visibleName = ScopedProxyUtils.getOriginalBeanName(name);
            BeanDefinition proxy = live.getBeanDefinition(visibleName);
            copy.setAutowireCandidate(proxy.isAutowireCandidate());
            copy.setPrimary(proxy.isPrimary());
        }
        beans.registerBeanDefinition(visibleName, copy);
        copied.add(visibleName);
    }

    /** A factory method may declare an interface without the destroy method, so the class of the instance is preferred. */
    private @Nullable Class<?> scopedType(String name, BeanDefinition definition) {
        try {
            return definition.isLazyInit() ? live.getType(name) : AopUtils.getTargetClass(live.getBean(name));
        } catch (BeansException e) {
            return null;
        }
    }

    private static boolean hasDestroyMethod(RootBeanDefinition definition, Class<?> type) {
        String declared = definition.getDestroyMethodName();
        return (StringUtils.hasLength(declared) && !AbstractBeanDefinition.INFER_METHOD.equals(declared))
                || !definition.getExternallyManagedDestroyMethods().isEmpty()
                || Stream.of("close", "shutdown", "destroy", "stop")
                        .anyMatch(method -> ClassUtils.hasMethod(type, method));
    }

    DetachedEnvironment environment() {
        return environment;
    }

    /** Returns the copy of a bean; null if it cannot be copied. */
    @Nullable
    Object copyOf(String name) {
        try {
            return copied.contains(name) ? beans.getBean(name) : null;
        } catch (BeansException e) {
            return null;
        }
    }

    /**
     * Throws if a bean cannot take this environment. A failure that also occurs with the running configuration is ignored,
     * because this context causes it: it lacks the application's own bean post-processors.
     */
    void verify(TrialContext running) {
        for (String name : copied) {
            try {
                beans.getBean(name);
            } catch (BeansException e) {
                if (running.copyOf(name) != null) {
                    throw e;
                }
            }
        }
        notCopied.forEach((name, type) -> {
            for (ValueInjection injection : ValueInjection.of(live, name, type)) {
                if (injection.differs(environment, running.environment)) {
                    RuntimeException failure = tryToInject(injection.point());
                    if (failure != null && running.tryToInject(injection.point()) == null) {
                        throw new BeanCreationException(name, "cannot inject " + injection.expression(), failure);
                    }
                }
            }
        });
    }

    private @Nullable RuntimeException tryToInject(DependencyDescriptor point) {
        try {
            beans.resolveDependency(point, null);
            return null;
        } catch (RuntimeException e) {
            return e;
        }
    }

    @Override
    public void close() {
        context.close();
    }
}
