package dev.store.server.mesh.xds.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.mesh.xds.v3.DiscoveryResponse;
import dev.store.server.testing.FakeResponseObserver;
import dev.store.server.testing.HeapUse;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that a subscription uses no more memory than the estimate on which the subscription limit is based. */
@Tag("full")
@Isolated("measures the heap")
class SubscriptionMemoryTest {
    private static final int CLIENTS = 100;
    private static final int NAMES = 1_000;

    private final InMemoryControlPlane plane = new InMemoryControlPlane(Long.MAX_VALUE);
    private final List<SotwStream> clients = new ArrayList<>();

    private void connect() {
        for (int i = 0; i < CLIENTS; i++) {
            // Each client sends its own string objects, as it would over the network.
            FakeResponseObserver<DiscoveryResponse> call = new FakeResponseObserver<>();
            clients.add(plane.connect(
                    call,
                    IntStream.range(0, NAMES).mapToObj(k -> "service-" + k).toArray(String[]::new)));
            call.responses.clear();
        }
    }

    private void disconnect() {
        clients.forEach(SotwStream::cancel);
        clients.clear();
    }

    @Test
    void aSubscriptionUsesNoMoreMemoryThanEstimated() {
        long each = HeapUse.freed(this::connect, this::disconnect) / CLIENTS / NAMES;

        assertThat(each).isBetween(XdsClientRegistry.RESOURCE_BYTES / 2L, (long) XdsClientRegistry.RESOURCE_BYTES);
    }
}
