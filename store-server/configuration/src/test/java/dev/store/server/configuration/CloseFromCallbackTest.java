package dev.store.server.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.Bytes;
import dev.store.api.client.StoreClient;
import dev.store.api.configuration.Draft;
import dev.store.server.testing.OneNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that any callback of the Java client may close the client. */
@Tag("slow")
class CloseFromCallbackTest extends OneNode {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    enum Callback {
        ANSWER((client, close) -> {
            var _ = client.kv().get("k").thenRun(close);
        }),
        WATCH((client, close) -> client.watch().key("k").from(1).start(events -> close.run())),
        SERVICE((client, close) -> client.services().watch("s", update -> close.run())),
        CONFIGURATION((client, close) -> client.config().follow().entry("g/e").start(change -> close.run())),
        OBSERVATION((client, close) -> client.locks().observe("l", holder -> close.run())),
        LEADERSHIP((client, close) -> client.locks().lead("e", Bytes.EMPTY, lock -> close.run())),
        LOST_LEASE((client, close) -> {
            var lease = client.leases().open(Duration.ofSeconds(15)).join();
            var _ = lease.lost().thenRun(close);
            client.leases().revoke(lease.id()).join();
        });

        @SuppressWarnings("ImmutableEnumChecker") // The field is stateless.
        private final BiConsumer<StoreClient, Runnable> register;

        Callback(BiConsumer<StoreClient, Runnable> register) {
            this.register = register;
        }
    }

    private StoreClient connect() {
        return StoreClient.builder()
                .endpoints(node().clientEndpoint())
                .timeout(TIMEOUT)
                .build();
    }

    @ParameterizedTest
    @EnumSource(Callback.class)
    void itReturnsAndTheClientIsClosed(Callback callback) {
        try (StoreClient other = connect()) {
            other.config().publish(Draft.of("g/e", "1")).join();
            StoreClient client = connect();
            CompletableFuture<Void> closed = new CompletableFuture<>();

            callback.register.accept(client, () -> {
                client.close();
                closed.complete(null);
            });
            // Triggers the callbacks of key watches.
            other.kv().put("k", "v").join();

            assertThat(closed).succeedsWithin(TIMEOUT);
            assertThat(client.kv().get("k")).failsWithin(TIMEOUT);
        }
    }
}
