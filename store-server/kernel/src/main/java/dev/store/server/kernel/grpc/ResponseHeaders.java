package dev.store.server.kernel.grpc;

import dev.store.api.v1.ResponseHeader;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.keyspace.ClusterIncarnation;

/** Builds response headers. The cluster id and member id never change, so they are read only once. */
public final class ResponseHeaders {
    private final Replica replica;
    private final long clusterId;
    private final long memberId;

    public ResponseHeaders(Replica replica) {
        this.replica = replica;
        ReplicaInfo info = replica.info();
        this.clusterId = info.clusterId();
        this.memberId = info.memberId();
    }

    /** The header of a response that reflects the given revision. */
    public ResponseHeader at(long revision) {
        return of(replica.term(), revision);
    }

    /** The header of a response that reflects the current revision. */
    public ResponseHeader now() {
        ReplicaInfo info = replica.info();
        return of(info.term(), info.revision());
    }

    /**
     * The cluster's incarnation, which changes with each restore. Fails with {@code NOT_READY} until the incarnation
     * has started.
     */
    public ClusterIncarnation incarnation() {
        return replica.incarnation();
    }

    private ResponseHeader of(long term, long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setMemberId(memberId)
                .setRaftTerm(term)
                .setFromLeader(replica.isLeader())
                .setRevision(revision)
                .build();
    }
}
