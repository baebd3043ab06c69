package dev.store.server.mesh.xds.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.mesh.xds.ScriptedClient;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.v3.DeltaDiscoveryRequest;
import dev.store.server.testing.FakeResponseObserver;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests clients that come from another member with the resources that they got there. */
class ReconnectionTest {
    private final InMemoryControlPlane member = new InMemoryControlPlane(100);

    private static List<String> sent(AdsStream<?, ?> stream) {
        List<String> names = new ArrayList<>();
        stream.status().forEachSent((kind, name, resource) -> names.add(name.written()));
        return names;
    }

    @Test
    void aDeltaClientGetsNothingUntilTheMemberHasCaughtUp() {
        DeltaStream stream = member.connectDelta(new FakeResponseObserver<>());
        stream.onNext(DeltaDiscoveryRequest.newBuilder()
                .setNode(ScriptedClient.node("test"))
                .setTypeUrl(ResourceKind.ENDPOINTS.url())
                .addAllResourceNamesSubscribe(List.of("pay", "web"))
                .putInitialResourceVersions("web", "newer")
                .build());
        assertThat(sent(stream)).isEmpty();

        member.caughtUp.complete(0L);

        assertThat(sent(stream)).containsExactly("pay", "web");
    }

    @Test
    void aGrpcApplicationKeepsTheEndpointsOfARemovedSubset() {
        member.change("web", 80);
        SotwStream stream = member.connect(new FakeResponseObserver<>());

        stream.onNext(ScriptedClient.subscribe(ResourceKind.ENDPOINTS, "web", "web#removed").toBuilder()
                .setVersionInfo("1")
                .build());

        assertThat(sent(stream)).containsExactly("web");
    }
}
