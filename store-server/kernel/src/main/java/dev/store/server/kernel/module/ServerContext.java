package dev.store.server.kernel.module;

import dev.store.api.v1.MemberRole;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.concurrent.NodeThreads;
import dev.store.server.kernel.grpc.NodeStatusReporter;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.peer.GrpcMembers;
import dev.store.server.kernel.quota.Quotas;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.records.Records;
import dev.store.server.kernel.records.Sweep;
import dev.store.server.kernel.records.TrustedClock;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.kernel.snapshot.SnapshotStreams;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The shared components that a node gives to each of its modules.
 *
 * @param settings the node's settings
 * @param replica the keyspace and the member's Raft state
 * @param authorizer the authorizer
 * @param quotas the namespace quotas
 * @param headers builds response headers
 * @param reads reads the keyspace
 * @param records commits records and waits until the in-memory views include them
 * @param members the clients for calls to other members
 * @param snapshots streams snapshots of the whole state
 * @param statusReporter adds process-level information to status responses
 * @param threads the thread pools and the timer
 * @param clock the ages of records, for jobs that delete by age
 */
public record ServerContext(
        ServerSettings settings,
        Replica replica,
        Authorizer authorizer,
        Quotas quotas,
        ResponseHeaders headers,
        Reads reads,
        Records records,
        GrpcMembers members,
        SnapshotStreams snapshots,
        NodeStatusReporter statusReporter,
        NodeThreads threads,
        TrustedClock clock) {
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

    /** Runs a {@link Sweep} periodically on the leader. */
    public void sweepOnLeader(Duration interval, String name, Supplier<CompletableFuture<?>> deletion) {
        everyOnLeader(interval, name, new Sweep(name, deletion));
    }
}
