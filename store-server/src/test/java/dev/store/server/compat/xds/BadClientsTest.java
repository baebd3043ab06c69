package dev.store.server.compat.xds;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.server.compat.xds.v3.ClusterLoadAssignment;
import dev.store.server.compat.xds.v3.DiscoveryResponse;
import dev.store.server.testing.AnswersTaken;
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
    private static final int MOST = 2 * Limits.XDS_RESOURCES + 1_000;

    private final SmallPlane plane = new SmallPlane(MOST);
    private final AnswersTaken<DiscoveryResponse> bad = new AnswersTaken<>();
    private final AnswersTaken<DiscoveryResponse> good = new AnswersTaken<>();
    private WholeStream other;

    @BeforeEach
    void connectAGoodOne() {
        plane.change("a", 1);
        other = plane.connect(good, "a");
    }

    /** Whatever the bad client did, the good client has the newest state, and got each change exactly once. */
    @AfterEach
    void theGoodOneHasNoticedNothing() {
        int before = good.answers.size();
        plane.change("a", 9_999);

        assertThat(good.answers).hasSize(before + 1);
        assertThat(port(good)).isEqualTo(9_999);
        assertThat(other.ended()).isNotDone();
    }

    private static DiscoveryResponse last(AnswersTaken<DiscoveryResponse> call) {
        return call.answers.get(call.answers.size() - 1);
    }

    private static int port(AnswersTaken<DiscoveryResponse> call) {
        return ScriptedClient.as(ClusterLoadAssignment.class, last(call).getResources(0))
                .getEndpoints(0)
                .getLbEndpoints(0)
                .getEndpoint()
                .getAddress()
                .getSocketAddress()
                .getPortValue();
    }

    private static ErrorCode code(AnswersTaken<DiscoveryResponse> call) {
        return GrpcErrors.fromGrpc(Objects.requireNonNull(call.failure)).code();
    }

    @Test
    void whoRefusesEverythingIsSentEachChangeOnce() {
        WholeStream stream = plane.connect(bad, "a");
        for (int i = 2; i <= 100; i++) {
            stream.onNext(ScriptedClient.refuse(last(bad), "no".repeat(100_000), "a"));
            plane.change("a", i);
        }

        assertThat(bad.answers).hasSize(100);
        assertThat(stream.describe().getKinds(0).getRefusal()).hasSize(1_024);
    }

    @Test
    void whoNeverAcknowledgesIsSentTheNewestAllTheSame() {
        plane.connect(bad, "a");
        for (int i = 2; i <= 100; i++) {
            plane.change("a", i);
        }

        assertThat(port(bad)).isEqualTo(100);
        assertThat(plane.proxies.resources()).isEqualTo(2);
    }

    @Test
    void whoReadsNothingIsSentTheNewestOnceWhenItReadsAgain() {
        WholeStream stream = plane.connect(bad, "a");
        bad.room = 0;
        for (int i = 2; i <= 100; i++) {
            plane.change("a", i);
        }
        assertThat(bad.answers).hasSize(1);

        bad.room = 1_000;
        stream.wake();

        assertThat(bad.answers).hasSize(2);
        assertThat(port(bad)).isEqualTo(100);
    }

    @Test
    void whoReadsNothingForAMinuteWhileThingsChangeLosesTheStream() {
        WholeStream stream = plane.connect(bad, "a");
        bad.room = 0;
        plane.change("a", 2);
        plane.pass(Duration.ofSeconds(61));
        plane.change("a", 3);

        assertThat(stream.ended()).isDone();
        assertThat(code(bad)).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(bad.failure).hasMessageContaining("nothing was read for 60 s");
    }

    @Test
    void whoNamesAHundredThousandResourcesIsToldHowManyThereMayBeAndKeepsNone() {
        plane.connect(bad, IntStream.range(0, 100_000).mapToObj(i -> "s" + i).toArray(String[]::new));

        assertThat(code(bad)).isEqualTo(ErrorCode.TOO_LARGE);
        assertThat(bad.failure).hasMessageContaining("" + Limits.XDS_RESOURCES);
        assertThat(plane.proxies.resources()).isEqualTo(1);
        assertThat(plane.isFollowed("s0")).isFalse();
    }

    @Test
    void manyWhoNameAsMuchAsTheyMayAreRefusedOnceMemoryIsUsedUp() {
        String[] names =
                IntStream.range(0, Limits.XDS_RESOURCES).mapToObj(i -> "s" + i).toArray(String[]::new);
        assertThat(plane.connect(bad, names).ended()).isNotDone();
        assertThat(plane.connect(new AnswersTaken<>(), names).ended()).isNotDone();
        AnswersTaken<DiscoveryResponse> late = new AnswersTaken<>();
        plane.connect(late, names);

        assertThat(code(late)).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(plane.proxies.resources()).isEqualTo(2 * Limits.XDS_RESOURCES + 1);
    }

    @Test
    void anOldNonceNeitherAcknowledgesNorLosesAnything() {
        WholeStream stream = plane.connect(bad, "a");
        DiscoveryResponse first = last(bad);
        plane.change("a", 2);

        stream.onNext(ScriptedClient.acknowledge(first));
        stream.onNext(
                ScriptedClient.acknowledge(first.toBuilder().setNonce("made up").build()));

        assertThat(stream.describe().getKinds(0).getAcknowledgedRevision()).isZero();
        plane.change("a", 3);
        assertThat(port(bad)).isEqualTo(3);
    }

    @Test
    void whoDisappearsHalfWayLeavesNothing() {
        plane.connect(new AnswersTaken<>());
        bad.room = 0;
        plane.connect(bad, "a", "b");
        assertThat(plane.isFollowed("b")).isTrue();

        bad.cancel();

        assertThat(plane.isFollowed("b")).isFalse();
        assertThat(plane.proxies.resources()).isEqualTo(1);
        assertThat(plane.proxies.all()).containsExactly(other);
    }
}
