package dev.store.spring.config;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Tells which settings of Spring Boot and of the starter only a start applies. Spring Boot has no refresh of its own: its listeners
 * and auto-configurations read a setting once, and build the web server, a pool or an SSL bundle from it. Rebinding their properties
 * beans changes none of those. So every such setting needs a restart, unless the refresh is known to apply it.
 */
final class FrameworkSettings {
    private static final List<String> NAMESPACES =
            List.of("server", "management", "spring", "logging", "store.enabled", "store.config", "store.discovery");

    /** A refresh loads the property sources again, and looks the host up. {@link StartValues} compares the active profiles. */
    private static final List<String> RELOADED = List.of("spring.config", "spring.profiles", "spring.cloud.client");

    private static final String LOG_LEVELS = "logging.level";

    private final ConfigurableApplicationContext context;

    FrameworkSettings(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /** @param binding the beans that have a property for the key */
    boolean needsRestart(String key, List<PropertiesBean> binding) {
        if (!isIn(key, NAMESPACES) || isIn(key, RELOADED)) {
            return false;
        }
        if (key.startsWith(LOG_LEVELS + ".")) {
            // Spring Cloud sets the levels again, but takes the name of a group, such as "sql", for that of a logger.
            LoggerGroups groups = context.getBeanProvider(LoggerGroups.class).getIfUnique();
            return groups != null && groups.get(key.substring(LOG_LEVELS.length() + 1)) != null;
        }
        boolean ofSpringBoot = binding.stream().anyMatch(PropertiesBean::belongsToSpringBoot);
        if (!ofSpringBoot && !binding.isEmpty()) {
            // The key is that of the application or of Spring Cloud, such as a gateway's route.
            return false;
        }
        // A bean in refresh scope can replace an auto-configured one, such as a data source, but not the web server.
        return (ofSpringBoot && !isIn(key, List.of("spring"))) || !isTakenInRefreshScope(key, binding);
    }

    private boolean isTakenInRefreshScope(String key, List<PropertiesBean> binding) {
        var beans = context.getBeanFactory();
        List<String> sources = binding.stream().map(one -> one.bean().getName()).toList();
        return Arrays.stream(beans.getBeanDefinitionNames())
                .filter(name -> RefreshAutoConfiguration.REFRESH_SCOPE_NAME.equals(
                        beans.getBeanDefinition(name).getScope()))
                .anyMatch(name -> sources.contains(name)
                        || Arrays.stream(beans.getDependenciesForBean(name)).anyMatch(sources::contains)
                        || Stream.ofNullable(beans.getType(name))
                                .flatMap(type -> ValueInjection.of(beans, name, type).stream())
                                .anyMatch(injection -> injection.names(key)));
    }

    private static boolean isIn(String key, List<String> prefixes) {
        ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
        return prefixes.stream()
                .map(ConfigurationPropertyName::of)
                .anyMatch(prefix -> prefix.equals(name) || prefix.isAncestorOf(name));
    }
}
