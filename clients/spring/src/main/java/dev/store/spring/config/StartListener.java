package dev.store.spring.config;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationStartingEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/** Observes the application's environment just before Spring Boot's post-processors add the configuration to it. */
final class StartListener implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
    private static final int POST_PROCESSORS_ORDER = Ordered.HIGHEST_PRECEDENCE + 10;

    @Override
    public int getOrder() {
        return POST_PROCESSORS_ORDER - 1;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        Bootstrap bootstrap = Bootstrap.of(event);
        EnabledPreview.register(bootstrap, event.getEnvironment(), event.getSpringApplication());
        EnvironmentLoader loader =
                new EnvironmentLoader(bootstrap, event.getSpringApplication(), event.getEnvironment());
        bootstrap.register(EnvironmentLoader.class, () -> loader);
    }

    /** Observes the environment just after the post-processors. */
    static final class After implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
        @Override
        public int getOrder() {
            return POST_PROCESSORS_ORDER + 1;
        }

        @Override
        public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
            Bootstrap.of(event).get(EnvironmentLoader.class).started(event.getEnvironment());
        }
    }

    /** Checks the version of Spring Cloud before a start, and closes the subscriptions of a start that fails. */
    static final class Guard implements ApplicationListener<SpringApplicationEvent> {
        private @Nullable Bootstrap bootstrap;

        @Override
        public void onApplicationEvent(SpringApplicationEvent event) {
            if (event instanceof ApplicationStartingEvent) {
                bootstrap = Bootstrap.of(event);
                checkSpringCloud();
            } else if (event instanceof ApplicationFailedEvent failed
                    && bootstrap != null
                    && bootstrap.has(FollowedEntries.class)
                    // The failure of a child application is published here too.
                    && failed.getSpringApplication().getListeners().contains(this)) {
                bootstrap.get(FollowedEntries.class).close();
            }
        }

        private static void checkSpringCloud() {
            String version = ContextRefresher.class.getPackage().getImplementationVersion();
            String title = ContextRefresher.class.getPackage().getImplementationTitle();
            if (!Bootstrap.VERSION_4
                    && "Spring Cloud Context".equals(title)
                    && version != null
                    && version.startsWith("5.")) {
                throw new IllegalStateException(
                        "spring-cloud-context: " + version + " (expected: 4.3 with Spring Boot 3.5);"
                                + " import the BOM org.springframework.cloud:spring-cloud-dependencies:2025.0.0");
            }
        }
    }
}
