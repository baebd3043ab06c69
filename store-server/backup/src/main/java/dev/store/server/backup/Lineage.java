package dev.store.server.backup;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The histories that restores have made of one cluster. The cluster's latest users and permissions are at the end of the newest of them,
 * which need not be the one that has the moment to restore.
 *
 * @param histories all that may be related to the restored one
 */
record Lineage(List<Coverage> histories) {

    /** The histories that may have continued the cluster after one of them, oldest first. */
    List<Coverage> after(Coverage restored) {
        return histories.stream()
                .filter(other -> !other.history().equals(restored.history()) && mayBeRelated(other, restored))
                // The parents are compared too, because a clock can have been wrong.
                .filter(other ->
                        other.endedMs() > restored.endedMs() || ancestry(other).contains(restored.history()))
                .sorted(Comparator.comparingLong(Coverage::beganMs))
                .toList();
    }

    /** The last history of the cluster; empty unless each later one is known to have replaced the one before it. */
    Optional<Coverage> newest(Coverage restored) {
        Coverage newest = restored;
        for (Coverage next : after(restored)) {
            // A branch began on old disks, so its parent can have revocations that it lacks.
            if (!origin(next).equals(origin(restored))
                    || Histories.branch(next.history()) > 1
                    || next.beganMs() < newest.endedMs()) {
                return Optional.empty();
            }
            newest = next;
        }
        return Optional.of(newest);
    }

    /** Only two foundings are certainly different clusters. A restored history may have lost the record of its parent. */
    private boolean mayBeRelated(Coverage one, Coverage other) {
        return origin(one).equals(origin(other))
                || Histories.founding(origin(one)).isRestored()
                || Histories.founding(origin(other)).isRestored();
    }

    private String origin(Coverage history) {
        return Histories.trunk(ancestry(history).getLast());
    }

    /** The name of a history, and those of its known ancestors. */
    private List<String> ancestry(Coverage history) {
        List<String> names = new ArrayList<>(List.of(history.history()));
        for (String parent = history.ledger().getParent();
                parent.matches("[^/]+/[\\w-]+(\\.\\d+)?") && !names.contains(parent);
                parent = parentOf(parent)) {
            names.add(parent);
        }
        return names;
    }

    private String parentOf(String name) {
        return histories.stream()
                .filter(history -> history.history().equals(name))
                .map(history -> history.ledger().getParent())
                .findFirst()
                .orElse("");
    }
}
