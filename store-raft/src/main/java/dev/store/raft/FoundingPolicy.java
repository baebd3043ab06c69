package dev.store.raft;

import java.util.List;

/**
 * When a node with an empty data directory may found a cluster.
 *
 * @param mode which nodes must be known to have no data
 * @param witnesses the client endpoints of nodes that are not founders, and that are asked too
 */
public record FoundingPolicy(Mode mode, List<String> witnesses) {
    public static final FoundingPolicy DEFAULT = new FoundingPolicy(Mode.ALL, List.of());

    public FoundingPolicy {
        witnesses = List.copyOf(witnesses);
    }

    /** The values of the setting {@code cluster.founding}. */
    public enum Mode {
        /** A majority of the founders has no data, and no other one responds that it has. */
        MAJORITY,
        /** All founders and witnesses respond that they have no data. */
        ALL,
        /** The node only joins a cluster that exists. */
        NEVER
    }
}
