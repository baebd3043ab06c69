package dev.store.raft.consensus.recovery;

import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.DiskSpace;
import dev.store.raft.consensus.leadership.Leadership;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import dev.store.raft.consensus.snapshot.SnapshotStore;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * What the search for damage and the repair need of a running member.
 *
 * @param transferLeadership hands the leadership to the member with a name
 */
public record RunningMember(
        ReplicaOptions options,
        RaftPort raft,
        SnapshotStore snapshots,
        DiskSpace disk,
        Leadership leadership,
        BooleanSupplier ready,
        Function<String, CompletableFuture<?>> transferLeadership,
        BooleanSupplier closed) {}
