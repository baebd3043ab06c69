package dev.store.api.client;

import dev.store.api.v1.ResponseHeader;

/**
 * The response header, which identifies the cluster, the member and the revision that a response comes from.
 *
 * @param clusterId id of the cluster
 * @param memberId id of the responding member
 * @param revision for a write, the revision at which it took effect (the current one if it changed nothing); for a
 *     read, the revision that the response reflects
 * @param raftTerm Raft term known to the responding member
 */
public record Header(long clusterId, long memberId, long revision, long raftTerm) {
    static Header of(ResponseHeader header) {
        return new Header(header.getClusterId(), header.getMemberId(), header.getRevision(), header.getRaftTerm());
    }
}
