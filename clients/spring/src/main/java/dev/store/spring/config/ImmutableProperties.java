package dev.store.spring.config;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ApplicationContext;

/** Finds the {@code @ConfigurationProperties} beans that Spring Cloud cannot refresh: records and other constructor-bound classes. */
final class ImmutableProperties {
    private ImmutableProperties() {}

    /** The changed keys that such beans have missed, by the bean's class name. */
    static Map<String, List<String>> missed(ApplicationContext context, Collection<String> changedKeys) {
        Map<String, List<String>> missed = new TreeMap<>();
        for (ConfigurationPropertiesBean bean :
                ConfigurationPropertiesBean.getAll(context).values()) {
            if (bean.asBindTarget().getBindMethod() != BindMethod.VALUE_OBJECT) {
                continue;
            }
            ConfigurationPropertyName prefix =
                    ConfigurationPropertyName.of(bean.getAnnotation().prefix());
            List<String> keys = changedKeys.stream()
                    .filter(key -> prefix.isAncestorOf(ConfigurationPropertyName.adapt(key, '.')))
                    .sorted()
                    .toList();
            if (!keys.isEmpty()) {
                missed.put(bean.asBindTarget().getType().toClass().getName(), keys);
            }
        }
        return missed;
    }
}
