package dev.store.server.keys.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.Limits;
import dev.store.api.client.StoreClient;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockSpec;
import dev.store.server.testing.OneNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests one client that holds many permits or locks. */
@Tag("slow")
class ManyLocksTest extends OneNode {
    private static final Duration TTL = Duration.ofMinutes(5);
    private static final int BATCH = 200;

    private StoreClient connect() {
        return StoreClient.builder()
                .endpoints(node().clientEndpoint())
                .timeout(Duration.ofSeconds(30))
                .build();
    }

    @Test
    void everyFreePermitIsGrantedWithoutWaiting() {
        int permits = 100;
        LockSpec permit = LockSpec.permit(name(), permits).ttl(TTL);
        try (StoreClient store = connect()) {
            for (int i = 0; i < permits; i++) {
                Duration wait = Duration.ofMillis(i % 2);
                assertThat(store.locks().tryLock(permit.atMost(wait)).join())
                        .as("permit %d", i + 1)
                        .isPresent();
            }

            assertThat(store.locks().tryLock(permit.atMost(Duration.ZERO)).join())
                    .isEmpty();
            assertThat(store.locks()
                            .tryLock(permit.atMost(Duration.ofMillis(1)))
                            .join())
                    .isEmpty();
        }
    }

    @Test
    void aClientHoldsMoreLocksThanFitOnOneLease() {
        List<HeldLock> held = new ArrayList<>();
        try (StoreClient store = connect()) {
            while (held.size() <= Limits.LEASE_KEYS / 2) {
                List<? extends CompletableFuture<HeldLock>> batch = IntStream.range(held.size(), held.size() + BATCH)
                        .mapToObj(i -> store.locks()
                                .lock(LockSpec.exclusive("many/" + i).ttl(TTL)))
                        .toList();
                batch.forEach(lock -> held.add(lock.join()));
            }

            assertThat(held).extracting(HeldLock::token).doesNotHaveDuplicates();
        }
    }
}
