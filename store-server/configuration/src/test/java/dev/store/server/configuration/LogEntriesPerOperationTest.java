package dev.store.server.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.Draft;
import dev.store.api.discovery.Registration;
import dev.store.api.locks.LockSpec;
import dev.store.api.v1.StatusRequest;
import dev.store.server.testing.OneNode;
import java.time.Duration;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

/** Tests that each common operation needs only one log entry, because every entry costs an fsync on a quorum. */
class LogEntriesPerOperationTest extends OneNode {
    private static final Duration TTL = Duration.ofMinutes(5);

    @Test
    void aLockTakesOneEntry() {
        try (StoreClient store = connect()) {
            assertThat(entriesOf(i -> store.locks()
                            .lock(LockSpec.exclusive(name() + i).ttl(TTL))
                            .join()))
                    .isEqualTo(1);
        }
    }

    @Test
    void aRegistrationTakesOneEntry() {
        try (StoreClient store = connect()) {
            assertThat(entriesOf(i -> store.services()
                            .register(Registration.of("service-" + i, "host", "1")
                                    .address("127.0.0.1")
                                    .port("http", 80)
                                    .ttl(TTL))
                            .join()))
                    .isEqualTo(1);
        }
    }

    @Test
    void aPublicationTakesOneEntry() {
        try (StoreClient store = connect()) {
            assertThat(entriesOf(i -> store.config()
                            .publish(Draft.of("shop/limits", "{\"max\": " + i + "}"))
                            .join()))
                    .isEqualTo(1);
        }
    }

    /** The minimum of several counts, because the node occasionally appends internal entries. */
    private long entriesOf(IntConsumer operation) {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 10; i++) {
            long before = appliedIndex();
            operation.accept(i);
            least = Math.min(least, appliedIndex() - before);
        }
        return least;
    }

    private long appliedIndex() {
        return node().maintenance()
                .status(StatusRequest.getDefaultInstance())
                .getLog()
                .getAppliedIndex();
    }

    private StoreClient connect() {
        return StoreClient.builder()
                .endpoints(node().clientEndpoint())
                .timeout(Duration.ofSeconds(30))
                .build();
    }
}
