package dev.store.harness;

import dev.store.api.v1.HashResponse;
import dev.store.api.v1.StatusResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks that all members of a cluster have the same state, by comparing their hashes. */
public final class MemberHashes {
    private MemberHashes() {}

    /**
     * Waits until all live members have the same applied index, then compares their rolling hashes and their hashes of
     * the whole keyspace.
     *
     * @return the revision at which the members were compared
     * @throws HarnessException if the hashes differ, or the applied indexes do not converge
     */
    public static long requireEqual(Cluster cluster, Duration limit) {
        List<Node> live = cluster.live();
        List<StatusResponse> still = Await.value(limit, "the same applied index on " + live, () -> {
            List<StatusResponse> all =
                    live.stream().map(node -> node.client().status()).toList();
            boolean same = all.stream()
                            .map(status -> status.getLog().getAppliedIndex())
                            .distinct()
                            .count()
                    == 1;
            return same ? Optional.of(all) : Optional.empty();
        });
        Set<Long> rolling = new HashSet<>();
        StringBuilder report = new StringBuilder();
        for (StatusResponse status : still) {
            rolling.add(status.getStorage().getStateHash());
            report.append("\n  ").append(status.getName()).append(": state hash ");
            report.append(Long.toHexString(status.getStorage().getStateHash())).append(" at index ");
            report.append(status.getLog().getAppliedIndex());
        }
        // Members that have diverged may not have the same revision, so the next request could fail.
        if (rolling.size() != 1) {
            throw new HarnessException("members differ:" + report);
        }
        long revision = still.get(0).getHeader().getRevision();
        Set<String> entries = new HashSet<>();
        for (Node node : live) {
            HashResponse hash = node.client().hash(revision);
            entries.add(hash.getHash() + "/" + hash.getEntries());
            report.append("\n  ").append(node.name()).append(": ").append(hash.getEntries());
            report.append(" entries with hash ").append(Long.toHexString(hash.getHash()));
            report.append(" at revision ").append(hash.getHashRevision());
        }
        if (entries.size() != 1) {
            throw new HarnessException("members differ:" + report);
        }
        return revision;
    }
}
