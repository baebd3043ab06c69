package dev.store.server.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.Limits;
import dev.store.api.client.StoreClient;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ResolveResponse;
import dev.store.server.testing.DiscoveryCalls;
import dev.store.server.testing.OneNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a service whose instances do not fit into one message. */
@Tag("slow")
class LargeServiceTest extends OneNode {
    private static final int INSTANCES = 1_200;

    @Test
    void aServiceThatExceedsOneResponseIsPaged() {
        try (StoreClient client = StoreClient.builder()
                .endpoints(List.of(node().clientEndpoint()))
                .timeout(Duration.ofSeconds(30))
                .build()) {
            for (int i = 0; i < INSTANCES; i += 100) {
                CompletableFuture.allOf(IntStream.range(i, i + 100)
                                .mapToObj(each -> client.services().register(large(each)))
                                .toArray(CompletableFuture[]::new))
                        .join();
            }

            assertThat(client.services().resolve(ServiceQuery.of(name())).join().instances())
                    .hasSize(INSTANCES)
                    .doesNotHaveDuplicates();
        }

        ResolveRequest.Builder all = ResolveRequest.newBuilder().setService(name());
        assertThatThrownBy(() -> DiscoveryCalls.resolve(node(), all)).satisfies(failure -> {
            assertThat(GrpcErrors.fromGrpc(failure).code()).isEqualTo(ErrorCode.RESULT_TOO_LARGE);
            assertThat(failure).hasMessageContaining("expected: at most " + Limits.RESOLVE_BYTES);
        });

        ResolveResponse first = DiscoveryCalls.resolve(node(), all.setLimit(1_000));
        assertThat(first.getInstancesCount()).isEqualTo(1_000);
        assertThat(first.getMore()).isTrue();
        ResolveResponse second = DiscoveryCalls.resolve(
                node(),
                all.setAfter(InstanceRef.newBuilder()
                        .setNode(first.getInstances(999).getInstance().getNode())
                        .setId("1")));
        assertThat(second.getInstancesCount()).isEqualTo(INSTANCES - 1_000);
        assertThat(second.getMore()).isFalse();
    }

    private Registration large(int i) {
        Registration instance = Registration.of(name(), "host-" + i, "1")
                .address("127.0.0.1")
                .port("http", 80)
                .persistent();
        for (int k = 0; k < 14; k++) {
            instance = instance.metadata("m" + k, "m".repeat(1_000));
        }
        return instance;
    }
}
