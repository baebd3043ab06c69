package dev.store.server.kernel.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.MemberRole;
import dev.store.raft.ReplicaHealth.Fault;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.ReplicaInfo.MemberAddress;
import dev.store.server.testing.OneNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the liveness, startup and readiness probes. */
class HealthProbesTest extends OneNode {
    private static final MemberAddress VOTER = new MemberAddress(1, "n1", "127.0.0.1:1", "127.0.0.1:2", false);
    private static final MemberAddress ADDED = new MemberAddress(1, "n1", "127.0.0.1:1", "127.0.0.1:2", true);

    private static ReplicaInfo info(@Nullable String leader, long applied, boolean ready, MemberAddress self) {
        return new ReplicaInfo(
                1, 1, "n1", MemberRole.MEMBER_ROLE_FOLLOWER, 3, leader, 5, applied, 40, ready, List.of(self));
    }

    private static List<String> failures(List<ProbeCheck> checks) {
        return checks.stream()
                .filter(check -> !check.passed())
                .map(ProbeCheck::remark)
                .toList();
    }

    private static void livesAndHasStarted(ProbeState state) {
        assertThat(failures(state.liveness())).isEmpty();
        assertThat(failures(state.startup())).isEmpty();
    }

    @Test
    void aMemberThatKeepsUpIsReady() {
        ProbeState state = new ProbeState(info("n2", 40, true, VOTER), false, false, Set.of());

        livesAndHasStarted(state);
        assertThat(failures(state.readiness())).isEmpty();
    }

    /** Restarting this member would not bring the others back. */
    @Test
    void withoutALeaderAMemberIsNotReadyButLives() {
        ProbeState state = new ProbeState(info(null, 40, false, VOTER), false, false, Set.of());

        livesAndHasStarted(state);
        assertThat(failures(state.readiness())).containsExactly("no leader is known");
        livesAndHasStarted(new ProbeState(info(null, -1, false, VOTER), false, false, Set.of()));
    }

    @Test
    void aNodeThatWaitsToBeAddedIsNotReadyButLives() {
        ProbeState state = new ProbeState(info(null, -1, false, ADDED), false, false, Set.of());

        livesAndHasStarted(state);
        assertThat(failures(state.readiness())).contains("the node is waiting to be added to a cluster");
    }

    @Test
    void aMemberThatIsReceivingItsStateIsStillStarting() {
        ProbeState state = new ProbeState(info("n2", -1, false, VOTER), false, false, Set.of());

        assertThat(failures(state.liveness())).isEmpty();
        assertThat(failures(state.startup())).containsExactly("the state is being received from another member");
        assertThat(failures(state.readiness())).containsExactly("applied -1 of 40 entries");
    }

    /** The disks of all members fill up together, so otherwise no client could reach a member to delete data. */
    @Test
    void aMemberWhoseDiskIsFullIsReadyAndSaysSo() {
        ProbeState state = new ProbeState(info("n2", 40, true, VOTER), false, true, Set.of());

        livesAndHasStarted(state);
        assertThat(failures(state.readiness())).isEmpty();
        assertThat(HealthProbes.text("readyz", state.readiness(), true))
                .endsWith("[+]disk ok: the disk is full, and only deletes are accepted\nreadyz check passed\n");
    }

    @Test
    void aNodeThatStopsIsNotReadyButLives() {
        ProbeState state = new ProbeState(info("n2", 40, true, VOTER), true, false, Set.of());

        livesAndHasStarted(state);
        assertThat(failures(state.readiness())).containsExactly("the node is stopping");
    }

    @Test
    void failuresAreListedInKubernetesFormat() {
        ProbeState state = new ProbeState(info(null, 40, false, VOTER), false, false, Set.of());

        assertThat(HealthProbes.text("readyz", state.readiness(), false)).isEqualTo("""
                        [+]running ok
                        [+]member ok
                        [-]leader failed: no leader is known
                        [+]applied ok
                        [+]disk ok
                        readyz check failed
                        """);
    }

    @Test
    void eachProbeIsServedOnTheClientPort() throws Exception {
        for (String path : List.of("/livez", "/startupz", "/readyz")) {
            HttpResponse<String> brief = get(path);
            assertThat(brief.statusCode()).isEqualTo(200);
            assertThat(brief.body()).isEqualTo("ok");
            assertThat(brief.headers().firstValue("content-type")).hasValue("text/plain; charset=utf-8");
            assertThat(get(path + "?verbose").body()).startsWith("[+]").endsWith("z check passed\n");
        }
    }

    private HttpResponse<String> get(String path) throws Exception {
        URI address = URI.create("http://" + node().clientEndpoint() + path);
        return HttpClient.newHttpClient().send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString());
    }

    @Test
    void readinessNamesAStalledDiskAndALeaderThatCannotBeCalled() {
        ProbeState state = new ProbeState(
                info("n2", 40, false, VOTER), false, false, Set.of(Fault.DISK_STALLED, Fault.LEADER_UNREACHABLE));

        livesAndHasStarted(state);
        assertThat(state.readiness())
                .filteredOn(check -> !check.passed())
                .extracting(ProbeCheck::line)
                .containsExactly(
                        "[-]leader failed: the leader cannot be called", "[-]disk failed: a sync does not complete");
    }
}
