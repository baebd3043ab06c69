package dev.store.spring.config;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.bootstrap.ConfigurableBootstrapContext;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationStartingEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/** Observes the application's environment just before Spring Boot's post-processors add the configuration to it. */
final class StartListener implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
    private static final int POST_PROCESSORS_ORDER = Ordered.HIGHEST_PRECEDENCE + 10;

    @Override
    public int getOrder() {
        return POST_PROCESSORS_ORDER - 1;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        ConfigurableBootstrapContext bootstrap = event.getBootstrapContext();
        EnabledPreview.register(bootstrap, event.getEnvironment(), event.getSpringApplication());
        EnvironmentLoader loader =
                new EnvironmentLoader(bootstrap, event.getSpringApplication(), event.getEnvironment());
        bootstrap.registerIfAbsent(EnvironmentLoader.class, _ -> loader);
    }

    /** Observes the environment just after the post-processors. */
    static final class After implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
        @Override
        public int getOrder() {
            return POST_PROCESSORS_ORDER + 1;
        }

        @Override
        public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
            ConfigurableBootstrapContext bootstrap = event.getBootstrapContext();
            ConfigurableEnvironment environment = event.getEnvironment();
            EnvironmentLoader loader = Objects.requireNonNull(bootstrap.get(EnvironmentLoader.class));
            loader.started(environment);
            // An entry or a profile may have set the port, which is a part of the instance's name.
            if (bootstrap.isRegistered(FollowedEntries.class)
                    && EntryResolver.predictName(bootstrap, Binder.get(environment))) {
                loader.load(environment, List.of()).copyTo(environment);
            }
        }
    }

    /** Closes the subscriptions of a start that fails. */
    static final class Guard implements ApplicationListener<SpringApplicationEvent> {
        private @Nullable ConfigurableBootstrapContext bootstrap;

        @Override
        public void onApplicationEvent(SpringApplicationEvent event) {
            if (event instanceof ApplicationStartingEvent starting) {
                bootstrap = starting.getBootstrapContext();
            } else if (event instanceof ApplicationFailedEvent failed
                    && bootstrap != null
                    && bootstrap.isRegistered(FollowedEntries.class)
                    // The failure of a child application is published here too.
                    && failed.getSpringApplication().getListeners().contains(this)) {
                Objects.requireNonNull(bootstrap.get(FollowedEntries.class)).close();
            }
        }
    }
}
