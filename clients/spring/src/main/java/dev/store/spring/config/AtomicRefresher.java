package dev.store.spring.config;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ConfigDataContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * The refresher that applies a configuration as a whole or not at all. It also serves {@code /actuator/refresh}.
 *
 * <p>It first tries the new environment in a {@link TrialContext}, which the application's threads do not see. Some failures
 * appear only when the real beans are refreshed. It then refreshes them again with the previous environment.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // FollowedEntries serializes the refreshes.
final class AtomicRefresher extends ConfigDataContextRefresher {
    private static final Logger LOG = LoggerFactory.getLogger(AtomicRefresher.class);
    private static final String LOG_LEVELS = "logging.level";

    private final FollowedEntries entries;
    private final EnvironmentLoader loader;

    AtomicRefresher(
            ConfigurableApplicationContext context,
            RefreshScope scope,
            RefreshAutoConfiguration.RefreshProperties properties,
            FollowedEntries entries,
            EnvironmentLoader loader) {
        super(context, scope, properties);
        this.entries = entries;
        this.loader = loader;
    }

    @Override
    public Set<String> refresh() {
        return entries.attempt(() -> reload(true));
    }

    @Override
    public Set<String> refreshEnvironment() {
        return entries.attempt(() -> reload(false));
    }

    private Set<String> reload(boolean withScope) {
        ConfigurableEnvironment live = getContext().getEnvironment();
        DetachedEnvironment before = DetachedEnvironment.copyOf(live);
        DetachedEnvironment after =
                loader.load(live, Objects.requireNonNullElse(additionalPropertySourcesToRetain, List.of()));
        Set<String> keys = after.keysChangedSince(before);
        try (TrialContext previous = new TrialContext(getContext(), before);
                TrialContext next = new TrialContext(getContext(), after)) {
            Binder.get(after).bind(LOG_LEVELS, Bindable.mapOf(String.class, LogLevel.class));
            next.verify(previous);
            // A route that is invalid already may come from another source, and must not block every change.
            boolean checkRoutes = GatewayRoutes.areValid(getContext());
            try {
                apply(next, keys, withScope);
                if (checkRoutes) {
                    GatewayRoutes.verify(getContext());
                }
            } catch (RuntimeException e) {
                rollBack(previous, keys, withScope);
                throw e;
            }
        }
        if (!Arrays.equals(before.getActiveProfiles(), after.getActiveProfiles())) {
            LOG.warn(
                    "the active profiles are now {}; beans with @Profile change at the next start",
                    List.of(after.getActiveProfiles()));
        }
        return keys;
    }

    private void rollBack(TrialContext previous, Set<String> keys, boolean withScope) {
        try {
            apply(previous, keys, withScope);
        } catch (RuntimeException e) {
            LOG.error("a bean or a listener also fails with the previous configuration", entries.printable(e));
        }
    }

    private void apply(TrialContext target, Set<String> keys, boolean withScope) {
        target.environment().copyTo(getContext().getEnvironment());
        resetRemovedLogLevels(keys);
        PropertyReset reset = new PropertyReset(getContext(), target, keys);
        // Before the rebinding, which validates the beans, and after it, because it may reset them to the wrong
        // defaults.
        reset.run();
        getContext().publishEvent(new EnvironmentChangeEvent(getContext(), keys));
        reset.run();
        if (withScope) {
            getScope().refreshAll();
            createScopedBeans();
        }
    }

    /** Spring Cloud would leave their creation, and so its failure, to the next request. */
    private void createScopedBeans() {
        var beans = getContext().getBeanFactory();
        for (String name : beans.getBeanDefinitionNames()) {
            if (TrialContext.isEagerlyRefreshed(beans.getBeanDefinition(name))) {
                beans.getBean(name);
            }
        }
    }

    /** Spring Cloud sets only the levels that are still configured. */
    private void resetRemovedLogLevels(Set<String> keys) {
        for (String key : keys) {
            if (key.startsWith(LOG_LEVELS + ".")
                    && !getContext().getEnvironment().containsProperty(key)) {
                String name = key.substring(LOG_LEVELS.length() + 1);
                boolean root = name.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME);
                getContext()
                        .getBeanProvider(LoggingSystem.class)
                        .ifUnique(logging -> logging.setLogLevel(root ? null : name, root ? LogLevel.INFO : null));
            }
        }
    }
}
