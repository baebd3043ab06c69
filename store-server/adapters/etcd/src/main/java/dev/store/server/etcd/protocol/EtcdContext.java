package dev.store.server.etcd.protocol;

import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Replica;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.records.InitialRevision;
import java.util.concurrent.Executor;

/**
 * The collaborators that all etcd services share.
 *
 * @param executor runs the short tasks of streams and of waiting calls
 */
public record EtcdContext(
        Replica replica, Reads reads, EtcdHeaders headers, InitialRevision initialRevision, Executor executor) {
    /** Options for a local read that waits until this member has applied a revision. */
    public static ReadOptions atLeast(long revision) {
        return ReadOptions.newBuilder()
                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .setAtLeastRevision(revision)
                .build();
    }
}
