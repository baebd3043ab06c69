package dev.store.spring.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** An environment that the application does not use: the one that a refresh proposes, or a copy to return to. */
final class DetachedEnvironment extends AbstractEnvironment {
    private static final String OVERLAY = "storeRefresh";

    private DetachedEnvironment() {}

    static DetachedEnvironment of(List<PropertySource<?>> sources, String[] activeProfiles, String[] defaultProfiles) {
        DetachedEnvironment environment = new DetachedEnvironment();
        sources.forEach(environment.getPropertySources()::addLast);
        environment.setActiveProfiles(activeProfiles);
        environment.setDefaultProfiles(defaultProfiles);
        environment.setConversionService(new ApplicationConversionService());
        ConfigurationPropertySources.attach(environment);
        return environment;
    }

    static DetachedEnvironment copyOf(ConfigurableEnvironment live) {
        return of(sources(live), live.getActiveProfiles(), live.getDefaultProfiles());
    }

    /** Returns the property sources, without Spring Boot's view of them that matches relaxed names. */
    static List<PropertySource<?>> sources(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .toList();
    }

    /** Spring Boot derives the profiles from the properties itself. */
    @Override
    protected @Nullable String doGetActiveProfilesProperty() {
        return null;
    }

    @Override
    protected @Nullable String doGetDefaultProfilesProperty() {
        return null;
    }

    /** Returns the keys that were added, changed or removed. */
    Set<String> keysChangedSince(DetachedEnvironment before) {
        Map<String, String> old = before.values();
        Map<String, String> now = values();
        Set<String> keys = new TreeSet<>(old.keySet());
        keys.addAll(now.keySet());
        keys.removeIf(key -> Objects.equals(old.get(key), now.get(key)));
        return keys;
    }

    Set<String> keys() {
        return values().keySet();
    }

    private Map<String, String> values() {
        Map<String, String> values = new HashMap<>();
        sources(this).forEach(source -> collect(source, values));
        return values;
    }

    private static void collect(PropertySource<?> source, Map<String, String> values) {
        if (source instanceof CompositePropertySource composite) {
            composite.getPropertySources().forEach(part -> collect(part, values));
        } else if (source instanceof EnumerablePropertySource<?> listed) {
            for (String name : listed.getPropertyNames()) {
                values.putIfAbsent(name, String.valueOf(listed.getProperty(name)));
            }
        }
    }

    /**
     * Gives the application's environment these sources, in this order, and these profiles. Spring can change only one source at
     * a time, so an overlay serves the new values to other threads meanwhile.
     */
    void copyTo(ConfigurableEnvironment live) {
        MutablePropertySources target = live.getPropertySources();
        List<PropertySource<?>> old = sources(live);
        PropertySource<?> relaxedView = getPropertySources().iterator().next();
        target.addBefore(old.get(0).getName(), new PropertySource<Object>(OVERLAY) {
            @Override
            public @Nullable Object getProperty(String key) {
                return relaxedView.getProperty(key);
            }
        });
        // From the lowest precedence up, so that no overridden value appears.
        for (int i = old.size() - 1; i >= 0; i--) {
            if (!getPropertySources().contains(old.get(i).getName())) {
                target.remove(old.get(i).getName());
            }
        }
        String previous = OVERLAY;
        for (PropertySource<?> source : sources(this)) {
            if (target.precedenceOf(source) == target.precedenceOf(PropertySource.named(previous)) + 1) {
                target.replace(source.getName(), source);
            } else {
                target.addAfter(previous, source);
            }
            previous = source.getName();
        }
        target.remove(OVERLAY);
        live.setActiveProfiles(getActiveProfiles());
        live.setDefaultProfiles(getDefaultProfiles());
    }
}
