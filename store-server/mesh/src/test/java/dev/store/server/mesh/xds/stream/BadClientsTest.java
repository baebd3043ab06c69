package dev.store.server.mesh.xds.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.server.mesh.xds.ScriptedClient;
import dev.store.server.mesh.xds.v3.ClusterLoadAssignment;
import dev.store.server.mesh.xds.v3.DiscoveryResponse;
import dev.store.server.testing.FakeResponseObserver;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests misbehaving xDS clients. Each must get a clear error or lose its stream, use little memory, and not affect
 * other clients.
 */
class BadClientsTest {
    private static final int MAX_SUBSCRIPTIONS = 2 * Limits.XDS_RESOURCES + 1_000;

    private final InMemoryControlPlane plane = new InMemoryControlPlane(MAX_SUBSCRIPTIONS);
    private final FakeResponseObserver<DiscoveryResponse> bad = new FakeResponseObserver<>();
    private final FakeResponseObserver<DiscoveryResponse> good = new FakeResponseObserver<>();
    private SotwStream other;

    @BeforeEach
    void connectTheGoodClient() {
        plane.change("a", 1);
        other = plane.connect(good, "a");
    }

    /** Whatever the bad client did, the good client has the newest state, and got each change exactly once. */
    @AfterEach
    void assertTheGoodClientIsUnaffected() {
        int before = good.responses.size();
        plane.change("a", 9_999);

        assertThat(good.responses).hasSize(before + 1);
        assertThat(port(good)).isEqualTo(9_999);
        assertThat(other.whenClosed()).isNotDone();
    }

    private static DiscoveryResponse last(FakeResponseObserver<DiscoveryResponse> call) {
        return call.responses.get(call.responses.size() - 1);
    }

    private static int port(FakeResponseObserver<DiscoveryResponse> call) {
        return ScriptedClient.as(ClusterLoadAssignment.class, last(call).getResources(0))
                .getEndpoints(0)
                .getLbEndpoints(0)
                .getEndpoint()
                .getAddress()
                .getSocketAddress()
                .getPortValue();
    }

    private static ErrorCode code(FakeResponseObserver<DiscoveryResponse> call) {
        return GrpcErrors.fromGrpc(Objects.requireNonNull(call.failure)).code();
    }

    @Test
    void aClientThatNacksEverythingGetsEachChangeOnce() {
        SotwStream stream = plane.connect(bad, "a");
        for (int i = 2; i <= 100; i++) {
            stream.onNext(ScriptedClient.nack(last(bad), "no".repeat(100_000), "a"));
            plane.change("a", i);
        }

        assertThat(bad.responses).hasSize(100);
        assertThat(stream.status().describe().getKinds(0).getRefusal()).hasSize(1_024);
    }

    @Test
    void aClientThatNeverAcksStillGetsTheNewestState() {
        plane.connect(bad, "a");
        for (int i = 2; i <= 100; i++) {
            plane.change("a", i);
        }

        assertThat(port(bad)).isEqualTo(100);
        assertThat(plane.registry.resources()).isEqualTo(2);
    }

    @Test
    void aStalledClientGetsTheNewestStateOnceWhenItResumes() {
        SotwStream stream = plane.connect(bad, "a");
        bad.room = 0;
        for (int i = 2; i <= 100; i++) {
            plane.change("a", i);
        }
        assertThat(bad.responses).hasSize(1);

        bad.room = 1_000;
        stream.wake();

        assertThat(bad.responses).hasSize(2);
        assertThat(port(bad)).isEqualTo(100);
    }

    @Test
    void aClientThatStallsForAMinuteDuringChangesLosesItsStream() {
        SotwStream stream = plane.connect(bad, "a");
        bad.room = 0;
        plane.change("a", 2);
        plane.advanceClock(Duration.ofSeconds(61));
        plane.change("a", 3);

        assertThat(stream.whenClosed()).isDone();
        assertThat(code(bad)).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(bad.failure).hasMessageContaining("nothing was read for 60 s");
    }

    @Test
    void tooManySubscriptionsGetAnErrorAndHoldNoMemory() {
        plane.connect(bad, IntStream.range(0, 100_000).mapToObj(i -> "s" + i).toArray(String[]::new));

        assertThat(code(bad)).isEqualTo(ErrorCode.TOO_LARGE);
        assertThat(bad.failure).hasMessageContaining("" + Limits.XDS_RESOURCES);
        assertThat(plane.registry.resources()).isEqualTo(1);
        assertThat(plane.hasSubscribers("s0")).isFalse();
    }

    @Test
    void clientsAreRefusedOnceTheMemberLimitIsReached() {
        String[] names =
                IntStream.range(0, Limits.XDS_RESOURCES).mapToObj(i -> "s" + i).toArray(String[]::new);
        assertThat(plane.connect(bad, names).whenClosed()).isNotDone();
        assertThat(plane.connect(new FakeResponseObserver<>(), names).whenClosed())
                .isNotDone();
        FakeResponseObserver<DiscoveryResponse> late = new FakeResponseObserver<>();
        plane.connect(late, names);

        assertThat(code(late)).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(plane.registry.resources()).isEqualTo(2 * Limits.XDS_RESOURCES + 1);
    }

    @Test
    void anOldNonceNeitherAcknowledgesNorLosesAnything() {
        SotwStream stream = plane.connect(bad, "a");
        DiscoveryResponse first = last(bad);
        plane.change("a", 2);

        stream.onNext(ScriptedClient.ack(first));
        stream.onNext(ScriptedClient.ack(first.toBuilder().setNonce("made up").build()));

        assertThat(stream.status().describe().getKinds(0).getAcknowledgedRevision())
                .isZero();
        plane.change("a", 3);
        assertThat(port(bad)).isEqualTo(3);
    }

    @Test
    void aClientThatDisconnectsLeavesNoState() {
        plane.connect(new FakeResponseObserver<>());
        bad.room = 0;
        plane.connect(bad, "a", "b");
        assertThat(plane.hasSubscribers("b")).isTrue();

        bad.cancel();

        assertThat(plane.hasSubscribers("b")).isFalse();
        assertThat(plane.registry.resources()).isEqualTo(1);
        assertThat(plane.registry.all()).containsExactly(other);
    }
}
