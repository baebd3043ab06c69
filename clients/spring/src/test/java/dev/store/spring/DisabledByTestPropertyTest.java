package dev.store.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationContext;

/**
 * Tests that the test property {@code store.enabled=false} lets an application with a {@code store:} import start
 * without a cluster.
 */
@SpringBootTest(properties = "store.enabled=false")
class DisabledByTestPropertyTest {
    @Test
    void theApplicationStartsAndRefreshesWithoutStore(@Autowired ApplicationContext context) {
        assertThat(context.getEnvironment().getProperty("spring.config.import")).isEqualTo("store:");
        assertThat(context.getBeanNamesForType(StoreClient.class)).isEmpty();

        // A refresh resolves the imports again, without the properties of the test.
        assertThat(context.getBean(ContextRefresher.class).refresh()).isEmpty();
    }
}
