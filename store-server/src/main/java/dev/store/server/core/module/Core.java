package dev.store.server.core.module;

import dev.store.api.v1.MemberRole;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.server.core.access.Accounts;
import dev.store.server.core.grpc.Gate;
import dev.store.server.core.grpc.Headers;
import dev.store.server.core.grpc.NodeFigures;
import dev.store.server.core.grpc.NodeThreads;
import dev.store.server.core.grpc.Reads;
import dev.store.server.core.peer.GrpcMembers;
import dev.store.server.core.quota.Quotas;
import dev.store.server.core.records.Records;
import dev.store.server.core.snapshot.SnapshotStreams;
import dev.store.server.settings.ServerSettings;
import java.time.Duration;

/**
 * What lies beneath all faces of a node.
 *
 * @param settings the settings of the node
 * @param replica the keyspace, and the member's place in the cluster
 * @param gate knows who may do what
 * @param accounts users, roles and tokens
 * @param quotas hold namespaces to their limits
 * @param headers makes headers of answers
 * @param reads reads of the keyspace
 * @param records the way to records, for faces that have views
 * @param members the other members
 * @param snapshots copies of the whole state
 * @param figures what the process knows of itself
 * @param threads where to run what does not end at once
 */
public record Core(
        ServerSettings settings,
        Replica replica,
        Gate gate,
        Accounts accounts,
        Quotas quotas,
        Headers headers,
        Reads reads,
        Records records,
        GrpcMembers members,
        SnapshotStreams snapshots,
        NodeFigures figures,
        NodeThreads threads) {
    /**
     * Runs a periodic job on the timer thread, but only while this member is the leader and is ready. The job must not block.
     * Leadership can be lost during a run, so the job's writes need their own preconditions.
     */
    public void everyOnLeader(Duration interval, String name, Runnable job) {
        threads.every(interval, name, () -> {
            ReplicaInfo info = replica.info();
            if (info.role() == MemberRole.MEMBER_ROLE_LEADER && info.ready()) {
                job.run();
            }
        });
    }
}
