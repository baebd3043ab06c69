package dev.store.raft.consensus.health;

import dev.store.raft.consensus.leadership.Quorum;
import dev.store.raft.v1.HealthReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The health reports of three voters. Until a test changes them, all are healthy at index 10, and n1 leads. */
final class Reports {

    final HealthReport.Builder n1 = healthy("n1");
    final HealthReport.Builder n2 = healthy("n2");
    final HealthReport.Builder n3 = healthy("n3");
    final List<HealthReport.Builder> running = new ArrayList<>(List.of(n1, n2, n3));

    private static HealthReport.Builder healthy(String name) {
        return HealthReport.newBuilder()
                .setMember(name)
                .setTerm(1)
                .setLeader("n1")
                .setReady(true)
                .setSyncedIndex(10)
                .setAppliedIndex(10)
                .setLastSyncMs(2)
                .setMedianSyncMs(2)
                .putAllRoundTripMs(Map.of("n1", 1L, "n2", 1L, "n3", 1L))
                .removeRoundTripMs(name);
    }

    ClusterHealth seenBy(HealthReport.Builder member) {
        return new ClusterHealth(
                member.build(),
                running.stream()
                        .filter(other -> !other.getMember().equals(member.getMember()))
                        .map(HealthReport.Builder::build)
                        .toList(),
                new Quorum(Set.of("n1", "n2", "n3"), Set.of()));
    }

    void silence(String name) {
        running.removeIf(member -> member.getMember().equals(name));
    }
}
