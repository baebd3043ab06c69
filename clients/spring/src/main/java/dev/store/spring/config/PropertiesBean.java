package dev.store.spring.config;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * A {@code @ConfigurationProperties} bean.
 *
 * @param fixed whether a refresh leaves it as it is: it is constructor-bound, or Spring Cloud never refreshes it
 */
record PropertiesBean(ConfigurationPropertiesBean bean, String className, boolean fixed) {
    static List<PropertiesBean> all(ConfigurableApplicationContext context) {
        var rebinder =
                context.getBeanProvider(ConfigurationPropertiesRebinder.class).getIfUnique();
        Set<String> never = rebinder == null ? Set.of() : rebinder.getNeverRefreshable();
        return ConfigurationPropertiesBean.getAll(context).values().stream()
                .map(bean -> {
                    String name = bean.getName();
                    String type = ClassUtils.getUserClass(
                                    AopProxyUtils.ultimateTargetClass(Objects.requireNonNull(bean.getInstance())))
                            .getName();
                    boolean scoped = ScopedProxyUtils.isScopedTarget(name)
                            || context.containsBean(ScopedProxyUtils.getTargetBeanName(name));
                    boolean immutable = bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT;
                    return new PropertiesBean(
                            bean, type, !scoped && (immutable || never.contains(name) || never.contains(type)));
                })
                .toList();
    }

    boolean belongsToSpringBoot() {
        return className.startsWith("org.springframework.boot.");
    }

    /**
     * Whether the bean has a property for this key. Other keys below its prefix may belong to other beans. Spring's binder finds
     * the property, and is stopped before it binds a value.
     */
    boolean binds(String key) {
        ConfigurationPropertyName wanted = ConfigurationPropertyName.adapt(key, '.');
        AtomicBoolean found = new AtomicBoolean();
        BindHandler search = new BindHandler() {
            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                if (name.equals(wanted) || (name.isAncestorOf(wanted) && takesAnyKey(target))) {
                    found.set(true);
                }
                return !found.get() && name.isAncestorOf(wanted) ? target : null;
            }
        };
        try {
            var _ = new Binder(new MapConfigurationPropertySource(Map.of(key, "")))
                    .bind(bean.getAnnotation().prefix(), bean.asBindTarget(), search);
            return found.get();
        } catch (BindException e) {
            // A getter on the way to the key has failed.
            return true;
        }
    }

    private static boolean takesAnyKey(Bindable<?> target) {
        Class<?> type = target.getType().toClass();
        return type.isArray() || Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type);
    }
}
