/**
 * Whether a node may found a cluster, and whether two members share a history. Two tables decide: {@code FoundingDecision}
 * what a node with an empty data directory does, and {@link dev.store.raft.consensus.founding.RaftAdmission} which Raft
 * requests it handles. The other classes collect the facts. ADR 0018 and ADR 0035 give the reasoning.
 */
@NullMarked
package dev.store.raft.consensus.founding;

import org.jspecify.annotations.NullMarked;
