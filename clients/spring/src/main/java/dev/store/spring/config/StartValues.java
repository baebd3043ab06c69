package dev.store.spring.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * The values that only a start applies: those of records and other constructor-bound classes, the {@code @Value} injections of
 * singletons, the active profiles, and the settings of the web server. Create it before the first refresh.
 */
final class StartValues {
    private static final String APPLICATION = "the application";
    private static final List<String> START_SETTINGS = List.of(
            "server.port", "server.address", "server.ssl", "server.servlet", "management.server", "spring.main");

    /** A value that its holder has not taken. The holder is usually the class of a bean. */
    record Missed(String holder, String key) {}

    private final ConfigurableApplicationContext context;
    private final DetachedEnvironment started;

    StartValues(ConfigurableApplicationContext context) {
        this.context = context;
        this.started = comparableEnvironment();
    }

    /** Without its source, a random value stays a placeholder, and so equals itself. */
    private DetachedEnvironment comparableEnvironment() {
        DetachedEnvironment copy = DetachedEnvironment.copyOf(context.getEnvironment());
        copy.getPropertySources().remove("random");
        copy.setIgnoreUnresolvableNestedPlaceholders(true);
        return copy;
    }

    /** Returns what a restart would change, with the new values. They may be secret. */
    Map<Missed, String> missed() {
        DetachedEnvironment now = comparableEnvironment();
        Map<Missed, String> missed = new HashMap<>();
        Set<String> keys = new HashSet<>(now.keys());
        keys.addAll(started.keys());
        Map<String, List<ConfigurationPropertyName>> prefixes = fixedPrefixes();
        for (String key : keys) {
            ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
            prefixes.forEach((holder, fixed) -> {
                if (fixed.stream().anyMatch(prefix -> prefix.equals(name) || prefix.isAncestorOf(name))
                        && !Objects.equals(now.getProperty(key), started.getProperty(key))) {
                    missed.put(new Missed(holder, key), String.valueOf(now.getProperty(key)));
                }
            });
        }
        addInjections(now, missed);
        Set<String> profiles = new TreeSet<>(List.of(now.getActiveProfiles()));
        if (!profiles.equals(new TreeSet<>(List.of(started.getActiveProfiles())))) {
            missed.put(new Missed(APPLICATION, "spring.profiles.active"), profiles.toString());
        }
        return missed;
    }

    private Map<String, List<ConfigurationPropertyName>> fixedPrefixes() {
        Map<String, List<ConfigurationPropertyName>> prefixes = new HashMap<>();
        prefixes.put(
                APPLICATION,
                START_SETTINGS.stream().map(ConfigurationPropertyName::of).toList());
        for (ConfigurationPropertiesBean bean :
                ConfigurationPropertiesBean.getAll(context).values()) {
            if (bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT) {
                prefixes.computeIfAbsent(bean.asBindTarget().getType().toClass().getName(), type -> new ArrayList<>())
                        .add(ConfigurationPropertyName.of(bean.getAnnotation().prefix()));
            }
        }
        return prefixes;
    }

    private void addInjections(DetachedEnvironment now, Map<Missed, String> missed) {
        var beans = context.getBeanFactory();
        for (String name : beans.getBeanDefinitionNames()) {
            Object singleton = beans.getSingleton(name);
            if (singleton == null) {
                continue;
            }
            Class<?> type = ClassUtils.getUserClass(AopUtils.getTargetClass(singleton));
            for (ValueInjection injection : ValueInjection.of(beans, name, type)) {
                if (injection.differs(now, started)) {
                    String expression = injection.expression();
                    missed.put(new Missed(type.getName(), expression), now.resolvePlaceholders(expression));
                }
            }
        }
    }
}
