package dev.store.testing.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.util.ClassUtils;

/**
 * Starts the cluster for {@link AutoConfigureStore} before Spring Boot resolves {@code spring.config.import}. A context customizer
 * would run too late for that. Spring Boot creates one listener for each application.
 */
final class StoreStartListener implements ApplicationListener<SpringApplicationEvent>, Ordered {
    private static final boolean HAS_SPRING_TEST = ClassUtils.isPresent(
            "org.springframework.test.context.TestContextAnnotationUtils", StoreStartListener.class.getClassLoader());

    private @Nullable StoreFixture fixture;

    /** After the test's properties have been added, and before the environment post-processors. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE + 1;
    }

    @Override
    public void onApplicationEvent(SpringApplicationEvent event) {
        if (event instanceof ApplicationEnvironmentPreparedEvent prepared && HAS_SPRING_TEST) {
            // In a @SpringBootTest, the main application class is the test class.
            Class<?> test = prepared.getSpringApplication().getMainApplicationClass();
            AutoConfigureStore options = test == null
                    ? null
                    : TestContextAnnotationUtils.findMergedAnnotation(test, AutoConfigureStore.class);
            if (options != null) {
                fixture = StoreFixture.install(options, prepared.getEnvironment());
            }
        } else if (event instanceof ApplicationFailedEvent && fixture != null) {
            fixture.close();
        }
    }
}
