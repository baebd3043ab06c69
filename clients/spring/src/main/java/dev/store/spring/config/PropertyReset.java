package dev.store.spring.config;

import java.beans.PropertyDescriptor;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ReflectionUtils;

/**
 * Gives {@code @ConfigurationProperties} beans the values that new instances have. Spring Cloud binds onto the existing
 * bean, where a removed value or map entry stays. Its newer versions reset the bean first, but only if it has a default
 * constructor, and they lose the defaults that a {@code @Bean} method has set.
 *
 * <p>Only properties that a changed key names get a new value, because the application may have set others itself.
 */
final class PropertyReset {
    private static final Logger LOG = LoggerFactory.getLogger(PropertyReset.class);

    private final List<Runnable> steps = new ArrayList<>();

    PropertyReset(ConfigurableApplicationContext context, TrialContext trial, Set<String> keys) {
        ConfigurationPropertiesRebinder rebinder =
                context.getBeanProvider(ConfigurationPropertiesRebinder.class).getIfUnique();
        if (rebinder == null) {
            return;
        }
        List<ConfigurationPropertyName> changed = keys.stream()
                .map(key -> ConfigurationPropertyName.adapt(key, '.'))
                .toList();
        for (String name : rebinder.getBeanNames()) {
            Object fresh = trial.copyOf(name);
            if (fresh != null
                    && Collections.disjoint(
                            rebinder.getNeverRefreshable(),
                            List.of(name, fresh.getClass().getName()))) {
                plan(context, name, fresh, changed);
            }
        }
    }

    private void plan(
            ConfigurableApplicationContext context,
            String name,
            Object fresh,
            List<ConfigurationPropertyName> changed) {
        Object live = context.getBean(name);
        ConfigurationPropertiesBean bean = ConfigurationPropertiesBean.get(context, live, name);
        if (bean == null || bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT) {
            return;
        }
        ConfigurationPropertyName prefix =
                ConfigurationPropertyName.of(bean.getAnnotation().prefix());
        changed.stream()
                .filter(prefix::isAncestorOf)
                .forEach(key -> steps.add(() -> reset(live, fresh, key, prefix.getNumberOfElements())));
        if (context.getBeanFactory().getBeanDefinition(name).getFactoryMethodName() != null) {
            for (PropertyDescriptor property : BeanUtils.getPropertyDescriptors(fresh.getClass())) {
                guarded(() -> {
                    if (Objects.equals(read(live, property), read(fresh, property))) {
                        steps.add(() -> copy(live, fresh, property));
                    }
                });
            }
        }
    }

    void run() {
        steps.forEach(PropertyReset::guarded);
    }

    private static void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            // For example, a setter refuses null. Spring Cloud still binds the values that exist.
            LOG.debug("cannot reset a property", e);
        }
    }

    /** Resets the property that an element of the key names. Nested beans keep their identity where they can. */
    private static void reset(Object live, Object fresh, ConfigurationPropertyName key, int element) {
        if (replaceContent(live, fresh)) {
            return;
        }
        String name = key.getElement(element, ConfigurationPropertyName.Form.UNIFORM);
        for (PropertyDescriptor property : BeanUtils.getPropertyDescriptors(fresh.getClass())) {
            if (property.getName().replace("_", "").equalsIgnoreCase(name)) {
                Object old = read(live, property);
                Object now = read(fresh, property);
                if (old != null && now != null && element + 1 < key.getNumberOfElements() && isMutableBean(now)) {
                    reset(old, now, key, element + 1);
                } else {
                    copy(live, fresh, property);
                }
            }
        }
    }

    private static boolean isMutableBean(Object value) {
        return !(value instanceof Map
                        || value instanceof Collection
                        || value.getClass().isArray())
                && BindConstructorProvider.DEFAULT.getBindConstructor(value.getClass(), false) == null;
    }

    private static void copy(Object live, Object fresh, PropertyDescriptor property) {
        Object old = read(live, property);
        Object now = read(fresh, property);
        if (Objects.deepEquals(old, now)) {
            return;
        }
        Method setter = property.getWriteMethod();
        if (setter == null) {
            replaceContent(old, now);
        } else {
            ReflectionUtils.makeAccessible(setter);
            ReflectionUtils.invokeMethod(setter, live, now);
        }
    }

    /** Returns false if the values are neither maps nor collections. */
    @SuppressWarnings("unchecked")
    private static boolean replaceContent(@Nullable Object old, @Nullable Object now) {
        if (old instanceof Map<?, ?> target && now instanceof Map<?, ?> source) {
            ((Map<Object, Object>) target).putAll(source);
            target.keySet().retainAll(source.keySet());
            return true;
        }
        if (old instanceof Collection<?> target && now instanceof Collection<?> source) {
            List<Object> items = new ArrayList<>(source);
            target.clear();
            ((Collection<Object>) target).addAll(items);
            return true;
        }
        return false;
    }

    private static @Nullable Object read(Object bean, PropertyDescriptor property) {
        Method getter = property.getReadMethod();
        if (getter == null) {
            return new DirectFieldAccessor(bean).getPropertyValue(property.getName());
        }
        ReflectionUtils.makeAccessible(getter);
        return ReflectionUtils.invokeMethod(getter, bean);
    }
}
