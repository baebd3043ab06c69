package dev.store.server.etcd;

import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.ReplicaInfo.MemberAddress;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.etcd.protocol.EtcdContext;
import dev.store.server.etcd.protocol.EtcdErrors;
import dev.store.server.etcd.protocol.EtcdHeaders;
import dev.store.server.etcd.protocol.EtcdMethodPermissions;
import dev.store.server.etcd.v3.AlarmMember;
import dev.store.server.etcd.v3.AlarmRequest;
import dev.store.server.etcd.v3.AlarmRequest.AlarmAction;
import dev.store.server.etcd.v3.AlarmResponse;
import dev.store.server.etcd.v3.AlarmType;
import dev.store.server.etcd.v3.DefragmentRequest;
import dev.store.server.etcd.v3.DefragmentResponse;
import dev.store.server.etcd.v3.DowngradeInfo;
import dev.store.server.etcd.v3.DowngradeRequest;
import dev.store.server.etcd.v3.DowngradeResponse;
import dev.store.server.etcd.v3.HashKVRequest;
import dev.store.server.etcd.v3.HashKVResponse;
import dev.store.server.etcd.v3.HashRequest;
import dev.store.server.etcd.v3.HashResponse;
import dev.store.server.etcd.v3.MaintenanceGrpc;
import dev.store.server.etcd.v3.MoveLeaderRequest;
import dev.store.server.etcd.v3.MoveLeaderResponse;
import dev.store.server.etcd.v3.SnapshotRequest;
import dev.store.server.etcd.v3.SnapshotResponse;
import dev.store.server.etcd.v3.StatusRequest;
import dev.store.server.etcd.v3.StatusResponse;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.snapshot.SnapshotStreams;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** etcd's Maintenance service. */
final class EtcdMaintenance implements BindableService {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdMaintenance.class);

    private static final long NEVER_COMPACTED = -1;

    private final Replica replica;
    private final Reads reads;
    private final EtcdHeaders headers;
    private final SnapshotStreams snapshots;

    EtcdMaintenance(EtcdContext context, SnapshotStreams snapshots) {
        this.replica = context.replica();
        this.reads = context.reads();
        this.headers = context.headers();
        this.snapshots = snapshots;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(MaintenanceGrpc.getServiceDescriptor(), Caller.ETCD, WorkClass.ADMINISTRATION)
                .unary(MaintenanceGrpc.getAlarmMethod(), EtcdMethodPermissions.ALARM, this::alarm)
                .unary(MaintenanceGrpc.getStatusMethod(), MethodPermission.anyPermission(), this::status)
                .unary(MaintenanceGrpc.getDefragmentMethod(), EtcdMethodPermissions.manage(), this::defragment)
                .unary(MaintenanceGrpc.getHashMethod(), EtcdMethodPermissions.manage(), this::hash)
                .unary(MaintenanceGrpc.getHashKVMethod(), EtcdMethodPermissions.manage(), this::hashKV)
                .serve(
                        MaintenanceGrpc.getSnapshotMethod(),
                        EtcdMethodPermissions.<SnapshotRequest>manage().returningData(),
                        this::snapshot)
                .unary(MaintenanceGrpc.getMoveLeaderMethod(), EtcdMethodPermissions.manage(), this::moveLeader)
                .unary(MaintenanceGrpc.getDowngradeMethod(), EtcdMethodPermissions.manage(), this::downgrade)
                .bound();
    }

    /**
     * Reports {@code NOSPACE} while this member's disk is full. The alarm clears by itself, so deactivating it does
     * nothing.
     */
    private CompletableFuture<AlarmResponse> alarm(Caller caller, AlarmRequest request) {
        if (request.getAction() == AlarmAction.ACTIVATE) {
            throw EtcdErrors.failedPrecondition(
                    "action: ACTIVATE (expected: GET or DEACTIVATE; alarms cannot be raised here)");
        }
        return replica.localCalls().status().thenApply(status -> {
            AlarmResponse.Builder response = AlarmResponse.newBuilder().setHeader(headers.now());
            boolean requested = request.getAlarm() == AlarmType.NONE || request.getAlarm() == AlarmType.NOSPACE;
            if (request.getAction() == AlarmAction.GET
                    && requested
                    && status.getStorage().getFull()) {
                response.addAlarms(AlarmMember.newBuilder()
                        .setMemberID(replica.info().memberId())
                        .setAlarm(AlarmType.NOSPACE));
            }
            return response.build();
        });
    }

    private CompletableFuture<DowngradeResponse> downgrade(Caller caller, DowngradeRequest request) {
        return CompletableFuture.completedFuture(DowngradeResponse.newBuilder()
                .setHeader(headers.now())
                .setVersion(Downgrades.handle(request))
                .build());
    }

    private CompletableFuture<StatusResponse> status(Caller caller, StatusRequest request) {
        return status();
    }

    /** The status of this member. It needs no network call, so it is available at once. */
    CompletableFuture<StatusResponse> status() {
        return replica.localCalls().status().thenApply(status -> {
            ReplicaInfo info = replica.info();
            long size = status.getStorage().getDbSizeBytes();
            long live = status.getStorage().getLiveBytes();
            StatusResponse.Builder response = StatusResponse.newBuilder()
                    .setHeader(headers.at(info.revision()))
                    .setVersion(EtcdModule.VERSION)
                    .setStorageVersion(EtcdModule.CLUSTER_VERSION)
                    .setDowngradeInfo(DowngradeInfo.getDefaultInstance())
                    // Only the disk limits the database.
                    .setDbSizeQuota(size + status.getStorage().getFreeBytes())
                    .setDbSize(size)
                    // The live size is unknown until RocksDB has written its first file. Until then there is no space
                    // to reclaim either.
                    .setDbSizeInUse(live == 0 ? size : Math.min(live, size))
                    .setLeader(leader(info))
                    .setRaftIndex(status.getLog().getCommittedIndex())
                    .setRaftTerm(info.term())
                    .setRaftAppliedIndex(status.getLog().getAppliedIndex())
                    .addAllErrors(status.getProblemsList())
                    .setIsLearner(info.members().stream()
                            .anyMatch(
                                    member -> member.learner() && member.name().equals(info.name())));
            if (response.getLeader() == 0) {
                response.addErrors("etcdserver: no leader");
            }
            return response.build();
        });
    }

    private static long leader(ReplicaInfo info) {
        return info.members().stream()
                .filter(member -> member.name().equals(info.leader()))
                .mapToLong(MemberAddress::id)
                .findFirst()
                .orElse(0);
    }

    /** Does nothing, because RocksDB reclaims space continuously. */
    private CompletableFuture<DefragmentResponse> defragment(Caller caller, DefragmentRequest request) {
        LOG.info("ignoring a defragmentation request: the storage engine reclaims space automatically");
        return CompletableFuture.completedFuture(DefragmentResponse.newBuilder()
                .setHeader(headers.withoutRevision())
                .build());
    }

    private CompletableFuture<HashResponse> hash(Caller caller, HashRequest request) {
        return reads.large(
                Reads.LOCAL,
                view -> HashResponse.newBuilder()
                        .setHeader(headers.at(view.revision()))
                        .setHash(hash(view, 0))
                        .build());
    }

    private CompletableFuture<HashKVResponse> hashKV(Caller caller, HashKVRequest request) {
        return reads.large(
                Reads.LOCAL,
                view -> HashKVResponse.newBuilder()
                        .setHeader(headers.at(view.revision()))
                        .setHash(hash(view, Math.max(0, request.getRevision())))
                        .setHashRevision(request.getRevision() > 0 ? request.getRevision() : view.revision())
                        .setCompactRevision(view.compactRevision() == 0 ? NEVER_COMPACTED : view.compactRevision())
                        .build());
    }

    /** Folds Store's 64-bit hash into etcd's 32 bits. */
    private static int hash(KeyspaceView view, long revision) {
        return Long.hashCode(view.hash(revision).hash());
    }

    private void snapshot(Caller caller, SnapshotRequest request, ServerCallStreamObserver<SnapshotResponse> call) {
        snapshots.start(new SnapshotBlobs(call, headers));
    }

    private CompletableFuture<MoveLeaderResponse> moveLeader(Caller caller, MoveLeaderRequest request) {
        MemberAddress target = replica.info().members().stream()
                .filter(member -> member.id() == request.getTargetID() && !member.learner())
                .findFirst()
                .orElseThrow(EtcdErrors::badTransferee);
        return replica.transferLeadership(caller.asker(), target.name())
                .thenApply(done -> MoveLeaderResponse.newBuilder()
                        .setHeader(headers.withoutRevision())
                        .build());
    }
}
