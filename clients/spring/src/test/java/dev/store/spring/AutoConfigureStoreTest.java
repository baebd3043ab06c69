package dev.store.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.testing.EmbeddedStore;
import dev.store.testing.TestNamespace;
import dev.store.testing.spring.AutoConfigureStore;
import dev.store.testing.spring.ConfigEntry;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;

/**
 * Tests {@code AutoConfigureStore}. The application's arguments imitate the settings for a real cluster, which the
 * annotation must override. Arguments have a higher precedence than environment variables, so this covers variables
 * too.
 */
@SpringBootTest(
        properties = "spring.application.name=billing",
        args = {
            "--store.enabled=false",
            "--store.endpoints=not an address",
            "--store.namespace=production",
            "--store.token=@/no/such/token",
            "--store.username=admin",
            "--store.ca=/no/such/ca.pem"
        })
@AutoConfigureStore(
        config = @ConfigEntry(name = "spring/billing.properties", content = "limits.max=1"),
        setup = AutoConfigureStoreTest.Keys.class)
@Tag("slow")
class AutoConfigureStoreTest {
    static class Keys implements Consumer<StoreClient> {
        @Override
        public void accept(StoreClient client) {
            client.kv().put("greeting", "hello").join();
        }
    }

    @Test
    void theApplicationUsesTheEmbeddedStoreWhateverItsOwnSettingsSay(
            @Autowired StoreClient client, @Autowired EmbeddedStore store) {
        assertThat(store).isSameAs(EmbeddedStore.shared());
        assertThat(client.endpoints()).containsExactly(store.endpoints());
        assertThat(client.kv().get("greeting").join().utf8()).contains("hello");
    }

    @Test
    void aPublishedChangeRefreshesTheApplication(@Autowired Payments payments, @Autowired TestNamespace namespace)
            throws InterruptedException {
        assertThat(payments.limits().getMax()).isEqualTo(1);

        namespace
                .client()
                .config()
                .publish(Draft.of("spring/billing.properties", "limits.max=2").as(ConfigFormat.PROPERTIES))
                .join();

        assertThat(payments.nextMax()).isEqualTo(2);
    }

    @Test
    void aCachedContextKeepsItsNamespaceAndANewContextGetsAnEmptyOne() {
        TestContext first = testContext(Small.class);
        client(first).kv().put("order", "1").join();
        assertThat(client(testContext(SameConfiguration.class))
                        .kv()
                        .get("order")
                        .join()
                        .utf8())
                .contains("1");

        first.markApplicationContextDirty(HierarchyMode.CURRENT_LEVEL);

        assertThat(client(first).kv().get("order").join().utf8()).isEmpty();
        first.markApplicationContextDirty(HierarchyMode.CURRENT_LEVEL);
    }

    @Test
    void aDedicatedClusterStopsWithItsContext() {
        TestContext test = testContext(Dedicated.class);
        ApplicationContext context = test.getApplicationContext();
        EmbeddedStore.Node node = context.getBean(EmbeddedStore.class).leader();
        assertThat(node.endpoint()).isNotEqualTo(EmbeddedStore.shared().endpoints());

        test.markApplicationContextDirty(HierarchyMode.CURRENT_LEVEL);

        assertThat(node.isRunning()).isFalse();
    }

    @Test
    void anInvalidEntryIsNamed() {
        assertThatThrownBy(() -> testContext(InvalidEntry.class).getApplicationContext())
                .hasStackTraceContaining("cannot publish the @ConfigEntry \"spring/payments.json\"");
    }

    private static TestContext testContext(Class<?> test) {
        return new TestContextManager(test).getTestContext();
    }

    private static StoreClient client(TestContext test) {
        return test.getApplicationContext().getBean(StoreClient.class);
    }

    @ImportAutoConfiguration(StoreAutoConfiguration.class)
    static class ClientOnly {}

    @SpringBootTest(classes = ClientOnly.class, webEnvironment = SpringBootTest.WebEnvironment.NONE)
    @AutoConfigureStore
    static class Small {}

    @SpringBootTest(classes = ClientOnly.class, webEnvironment = SpringBootTest.WebEnvironment.NONE)
    @AutoConfigureStore
    static class SameConfiguration {}

    @AutoConfigureStore(dedicated = true)
    static class Dedicated extends Small {}

    @AutoConfigureStore(config = @ConfigEntry(name = "spring/payments.json", content = "{"))
    static class InvalidEntry extends Small {}
}
