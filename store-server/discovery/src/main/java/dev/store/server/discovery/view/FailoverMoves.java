package dev.store.server.discovery.view;

import dev.store.api.v1.ServiceFailover;
import dev.store.api.v1.SubsetFailover;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Converts between a {@link ServiceFailover} and its moves: the target of the whole service, under the empty name, and that of each
 * subset. Calls that stay with the local instances have no move.
 */
public final class FailoverMoves {
    private FailoverMoves() {}

    /** The moves by name. The caller may change the map. */
    public static SortedMap<String, SubsetFailover> of(ServiceFailover failover) {
        SortedMap<String, SubsetFailover> moves = new TreeMap<>();
        if (!failover.getTarget().isEmpty() && !failover.getSubsetsOnly()) {
            moves.put("", move("", failover.getTarget(), failover.getEvacuation()));
        }
        failover.getSubsetsList().forEach(move -> moves.put(move.getSubset(), move));
        return moves;
    }

    /** Leaves out the moves without a target. */
    public static ServiceFailover toFailover(Collection<SubsetFailover> all) {
        List<SubsetFailover> moves = all.stream()
                .filter(move -> !move.getTarget().isEmpty())
                .sorted(Comparator.comparing(SubsetFailover::getSubset))
                .toList();
        if (moves.isEmpty()) {
            return ServiceFailover.getDefaultInstance();
        }
        boolean whole = moves.getFirst().getSubset().isEmpty();
        return ServiceFailover.newBuilder()
                .setTarget(moves.getFirst().getTarget())
                .setEvacuation(moves.getFirst().getEvacuation())
                .setSubsetsOnly(!whole)
                .addAllSubsets(moves.subList(whole ? 1 : 0, moves.size()))
                .build();
    }

    public static SubsetFailover move(String subset, String target, boolean evacuation) {
        return SubsetFailover.newBuilder()
                .setSubset(subset)
                .setTarget(target)
                .setEvacuation(evacuation)
                .build();
    }

    /** Whether an evacuation takes any local instances from the callers. */
    static boolean evacuates(ServiceFailover failover) {
        return failover.getEvacuation() || failover.getSubsetsList().stream().anyMatch(SubsetFailover::getEvacuation);
    }
}
