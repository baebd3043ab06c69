package dev.store.testing.spring;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.support.TestPropertySourceUtils;

/**
 * Integrates {@link AutoConfigureStore} with Spring's test contexts. It makes the annotation part of the key under
 * which Spring caches a context, and adds the embedded cluster and the namespace to the context as beans.
 */
final class StoreContextCustomizerFactory implements ContextCustomizerFactory {
    private static final String RETAINED_SOURCES = "spring.cloud.refresh.additional-property-sources-to-retain";

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        AutoConfigureStore options =
                TestContextAnnotationUtils.findMergedAnnotation(testClass, AutoConfigureStore.class);
        return options == null ? null : new Customizer(options);
    }

    private record Customizer(AutoConfigureStore options) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            StoreFixture fixture = StoreFixture.install(options, context.getEnvironment());
            retainOnRefresh(context.getEnvironment());
            var beans = context.getBeanFactory();
            beans.registerSingleton("embeddedStore", fixture.store());
            beans.registerSingleton("embeddedStoreNamespace", fixture.namespace());
            // Registered first and so destroyed last: the application's beans can use the cluster while they shut down.
            ((DefaultSingletonBeanRegistry) beans).registerDisposableBean("embeddedStore", fixture::close);
        }

        /** Spring Cloud resolves the imports again on a refresh, by default without the test's properties. */
        private static void retainOnRefresh(ConfigurableEnvironment environment) {
            String sources = StoreFixture.NAME + "," + TestPropertySourceUtils.INLINED_PROPERTIES_PROPERTY_SOURCE_NAME;
            environment
                    .getPropertySources()
                    .addLast(new MapPropertySource("embeddedStoreDefaults", Map.of(RETAINED_SOURCES, sources)));
        }
    }
}
