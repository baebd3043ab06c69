package dev.store.raft.consensus.founding;

import static dev.store.raft.consensus.founding.FoundingDecision.Verdict.FOUNDER;
import static dev.store.raft.consensus.founding.FoundingDecision.Verdict.INCONCLUSIVE;
import static dev.store.raft.consensus.founding.FoundingDecision.Verdict.NO_CLUSTER_SEEN;
import static dev.store.raft.consensus.founding.FoundingDecision.Verdict.REFUSED;
import static dev.store.raft.consensus.founding.FoundingDecision.Verdict.REPLACEMENT;

import dev.store.raft.FollowerStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides what a node with an empty data directory does if it is one of the cluster's initial members (a founder).
 *
 * <p>Joining under a new id is always safe. Keeping the id is safe only if no vote or acknowledgement of an earlier
 * data directory of this member can still matter, which is the case in two situations:
 *
 * <ul>
 *   <li>No earlier leader has written anything, and the current leader has never received an acknowledgement from this
 *       member. The other members that confirm the current term must be so many that no majority can have elected a
 *       later leader.
 *   <li>The cluster has two voters. The other voter then has every committed entry.
 * </ul>
 *
 * @param self the node's name
 * @param founders the number of founders, including this one
 * @param belonged whether the data directory has belonged to a cluster
 * @param veto why the node may never found a cluster: a setting, or the backup of an earlier cluster
 * @param needsAll whether founding needs a response of every other node
 * @param round the latest responses
 */
record FoundingDecision(
        String self, int founders, boolean belonged, Optional<String> veto, boolean needsAll, Round round) {
    enum Verdict {
        /** No member that responded has a log. The node takes part in a first election, unless it has an obstacle. */
        NO_CLUSTER_SEEN,
        /** The cluster exists, but too few members responded. The node asks again. */
        INCONCLUSIVE,
        /** The node may keep its id. */
        FOUNDER,
        /** The node must join under a new id. */
        REPLACEMENT,
        /** The node cannot start: it may found no cluster, and knows none to join. */
        REFUSED
    }

    /**
     * The result of asking the other founders and the witnesses once.
     *
     * @param refusedAsUnknown whether one of them enforces access control, and does not know this node
     */
    record Round(List<FollowerStatus> responses, List<String> unresponsive, boolean refusedAsUnknown) {
        static final Round NONE = new Round(List.of(), List.of(), false);
    }

    private record Rule(Predicate<FoundingDecision> condition, Verdict verdict) {}

    /** The first rule whose condition holds decides. */
    private static final List<Rule> RULES = List.of(
            new Rule(node -> node.founders == 1 && node.belonged, REPLACEMENT),
            new Rule(node -> node.founders == 1 && node.veto.isPresent(), REFUSED),
            new Rule(node -> node.founders == 1 && node.seesCluster(), REPLACEMENT),
            new Rule(node -> node.round.refusedAsUnknown, REPLACEMENT),
            new Rule(node -> node.hasObjection(), REPLACEMENT),
            new Rule(node -> node.founders == 2 && !node.withLog().isEmpty(), FOUNDER),
            new Rule(node -> hasConfirmedLeader(node.founders, node.withLog()), FOUNDER),
            new Rule(node -> node.seesCluster(), INCONCLUSIVE));

    Verdict verdict() {
        return RULES.stream()
                .filter(rule -> rule.condition.test(this))
                .map(Rule::verdict)
                .findFirst()
                .orElse(NO_CLUSTER_SEEN);
    }

    /** Why the node may not found a cluster now; empty if it may. */
    String obstacle() {
        if (belonged || veto.isPresent()) {
            return "this node has no data and waits for the existing cluster. It founds no new one, because "
                    + (belonged ? "its data directory has belonged to a cluster" : veto.orElseThrow());
        }
        if (needsAll && !round.unresponsive.isEmpty()) {
            return "this node has no data, and founds no cluster until these nodes respond that they have none either"
                    + " (cluster.founding is all): " + String.join(", ", round.unresponsive)
                    + ". If the cluster exists, check that node.data is mounted. For a first start without them, set"
                    + " cluster.founding: majority";
        }
        return "";
    }

    /** A cluster that is still forming has no data, and may need this founder for its first commit. */
    private Stream<FollowerStatus> settled() {
        return round.responses.stream().filter(other -> !other.founding().isForming());
    }

    private List<FollowerStatus> withLog() {
        return settled().filter(other -> other.lastIndex() >= 0).toList();
    }

    private boolean hasObjection() {
        return withLog().stream().anyMatch(other -> !other.mayStartEmpty().contains(self));
    }

    /** A member has no log just after it has installed a snapshot, or was restored. */
    private boolean seesCluster() {
        return settled()
                .anyMatch(other -> other.lastIndex() >= 0
                        || !other.leader().isEmpty()
                        || other.founding().exists());
    }

    /** Only the leader knows what it has received, so its own response must be among the others. */
    private static boolean hasConfirmedLeader(int founders, List<FollowerStatus> responses) {
        // This many members, with the leader, intersect every majority even without the asking node.
        int needed = founders - founders / 2;
        return responses.stream()
                .anyMatch(leader -> 1
                                + responses.stream()
                                        .filter(other -> other.term() == leader.term()
                                                && other.leader().equals(leader.member()))
                                        .count()
                        >= needed);
    }
}
