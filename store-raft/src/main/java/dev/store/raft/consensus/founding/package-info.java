/**
 * Whether a node may found a cluster, and whether two members share a history. Start with {@link
 * dev.store.raft.consensus.founding.FoundingDecision}. ADR 0018 and ADR 0035 give the reasoning.
 */
@NullMarked
package dev.store.raft.consensus.founding;

import org.jspecify.annotations.NullMarked;
