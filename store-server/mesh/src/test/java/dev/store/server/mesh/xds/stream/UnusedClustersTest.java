package dev.store.server.mesh.xds.stream;

import static dev.store.server.mesh.xds.stream.ProxySubscriptions.GRACE_PERIOD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.Limits;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.v3.DeltaDiscoveryRequest;
import dev.store.server.mesh.xds.v3.DeltaDiscoveryResponse;
import dev.store.server.mesh.xds.v3.Node;
import dev.store.server.testing.FakeResponseObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests when a proxy loses a cluster that its routes no longer lead to. */
class UnusedClustersTest {
    private final InMemoryControlPlane member = new InMemoryControlPlane(Limits.XDS_RESOURCES);
    private final FakeResponseObserver<DeltaDiscoveryResponse> call = new FakeResponseObserver<>();
    private final DeltaStream stream = member.connectDelta(call);
    private String rejectedType = "";

    private static DeltaDiscoveryRequest.Builder request(ResourceKind kind) {
        return DeltaDiscoveryRequest.newBuilder().setTypeUrl(kind.url());
    }

    private void connect(List<String> earlierClusters) {
        member.change("web", 80);
        member.caughtUp.complete(0L);
        DeltaDiscoveryRequest.Builder clusters = request(ResourceKind.CLUSTER)
                .setNode(Node.newBuilder().setId("edge").setUserAgentName("envoy"));
        earlierClusters.forEach(name -> clusters.putInitialResourceVersions(name, "1"));
        stream.onNext(clusters.build());
    }

    private void connectWithRoutes() {
        connect(List.of());
        stream.onNext(
                request(ResourceKind.ENDPOINTS).addResourceNamesSubscribe("web").build());
        stream.onNext(request(ResourceKind.ROUTES)
                .addResourceNamesSubscribe("outbound")
                .build());
        assertThat(removedAfter(Duration.ZERO)).isEmpty();
    }

    /** Advances the clock, then replies to all responses, and returns the names that they remove. */
    private List<String> removedAfter(Duration time) {
        member.advanceClock(time);
        List<String> removed = new ArrayList<>();
        while (!call.responses.isEmpty()) {
            DeltaDiscoveryResponse response = call.responses.remove(0);
            removed.addAll(response.getRemovedResourcesList());
            DeltaDiscoveryRequest.Builder reply = DeltaDiscoveryRequest.newBuilder()
                    .setTypeUrl(response.getTypeUrl())
                    .setResponseNonce(response.getNonce());
            if (response.getTypeUrl().equals(rejectedType) && response.getResourcesCount() > 0) {
                reply.getErrorDetailBuilder().setMessage("invalid");
            }
            stream.onNext(reply.build());
        }
        return removed;
    }

    @Test
    void theGracePeriodStartsWhenTheProxyAcceptsTheNewRoutes() {
        connectWithRoutes();

        member.remove("web");

        assertThat(removedAfter(GRACE_PERIOD)).isEmpty();
        assertThat(removedAfter(GRACE_PERIOD.minusSeconds(1))).isEmpty();
        assertThat(removedAfter(Duration.ofSeconds(1))).containsExactly("web");
    }

    @Test
    void aClusterThatIsUsedAgainStaysAndLaterGetsANewGracePeriod() {
        connectWithRoutes();
        member.remove("web");
        assertThat(removedAfter(Duration.ZERO)).isEmpty();

        member.change("web", 81);
        assertThat(removedAfter(GRACE_PERIOD)).isEmpty();
        member.remove("web");

        assertThat(removedAfter(Duration.ZERO)).isEmpty();
        assertThat(removedAfter(GRACE_PERIOD)).containsExactly("web");
    }

    @Test
    void aReconnectingProxyLearnsWhichClustersWereRemoved() {
        connect(List.of("web#gone"));

        assertThat(removedAfter(Duration.ZERO)).isEmpty();
        assertThat(removedAfter(GRACE_PERIOD)).containsExactly("web#gone");
    }

    @ParameterizedTest
    @EnumSource(names = {"CLUSTER", "ENDPOINTS"})
    void aRejectedResourceHasNoGracePeriod(ResourceKind kind) {
        connectWithRoutes();
        rejectedType = kind.url();

        member.remove("web");

        assertThat(removedAfter(Duration.ZERO)).containsExactly("web");
    }

    @Test
    void aNearlyFullMemberGrantsNoGracePeriod() {
        connectWithRoutes();
        member.registry.count(Limits.XDS_RESOURCES * 9 / 10);

        member.remove("web");

        assertThat(removedAfter(Duration.ZERO)).containsExactly("web");
    }

    @Test
    void aProxyWithVeryManyClustersHasNoGracePeriod() {
        List<String> earlier = IntStream.range(0, Limits.XDS_RESOURCES / 2)
                .mapToObj(i -> "web#v" + i)
                .toList();

        connect(earlier);

        assertThat(removedAfter(Duration.ZERO)).hasSameSizeAs(earlier);
    }
}
