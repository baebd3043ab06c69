package dev.store.server.etcd.protocol;

import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.server.etcd.v3.ResponseHeader;

/** Builds etcd's response headers. */
public final class EtcdHeaders {
    private final Replica replica;
    private final long clusterId;
    private final long memberId;

    public EtcdHeaders(Replica replica) {
        this.replica = replica;
        ReplicaInfo info = replica.info();
        this.clusterId = info.clusterId();
        this.memberId = info.memberId();
    }

    /** The header of a response that reflects a revision. */
    public ResponseHeader at(long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setMemberId(memberId)
                .setRaftTerm(replica.term())
                .setRevision(revision)
                .build();
    }

    /** The Raft term as this member knows it. */
    public long term() {
        return replica.term();
    }

    /** The header with this member's current revision. */
    public ResponseHeader now() {
        return at(replica.info().revision());
    }

    /** The header of a response that is not about keys, in which etcd sets no revision. */
    public ResponseHeader withoutRevision() {
        return at(0);
    }

    /** The header of a response nested in a transaction, which has only the revision. */
    public static ResponseHeader inner(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }
}
