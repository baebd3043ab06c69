package dev.store.server.keys.maintenance;

import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ClusterStatusRequest;
import dev.store.api.v1.HashRequest;
import dev.store.api.v1.HashResponse;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.SnapshotChunk;
import dev.store.api.v1.SnapshotRequest;
import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.StatusResponse;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.KeyspaceView.ContentHash;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.NodeStatusReporter;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.snapshot.SnapshotStreams;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The {@code store.v1.Maintenance} service: member status, keyspace hashes and snapshots. */
public final class MaintenanceService implements BindableService {

    private final Replica replica;
    private final Reads reads;
    private final ResponseHeaders headers;
    private final NodeStatusReporter metrics;
    private final SnapshotStreams snapshots;
    private final ClusterStatusReport clusterStatus;
    private final Diagnostics diagnostics;
    private final Supplier<BackupControl> backup;

    MaintenanceService(ServerContext context, ClusterStatusReport clusterStatus, Supplier<BackupControl> backup) {
        this.replica = context.replica();
        this.reads = context.reads();
        this.headers = context.headers();
        this.metrics = context.statusReporter();
        this.snapshots = context.snapshots();
        this.clusterStatus = clusterStatus;
        this.diagnostics = new Diagnostics(context);
        this.backup = backup;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(MaintenanceGrpc.getServiceDescriptor(), Caller.STORE, WorkClass.ADMINISTRATION)
                .unary(MaintenanceGrpc.getStatusMethod(), MethodPermission.anyPermission(), this::status)
                .unary(
                        MaintenanceGrpc.getClusterStatusMethod(),
                        MethodPermission.reads(MaintenanceService::checkClusterStatus),
                        (caller, request) -> clusterStatus.collect(request))
                .unary(
                        MaintenanceGrpc.getDiagnoseMethod(),
                        MethodPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_READ),
                        (caller, request) ->
                                diagnostics.collect(caller, request).thenApply(backup.get()::withReport))
                .unary(
                        MaintenanceGrpc.getBackupNowMethod(),
                        MethodPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_MANAGE),
                        (caller, request) -> backup.get().saveNow(request))
                .unary(
                        MaintenanceGrpc.getHashMethod(),
                        MethodPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_READ),
                        this::hash)
                .serve(
                        MaintenanceGrpc.getSnapshotMethod(),
                        MethodPermission.<SnapshotRequest>of(
                                        AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_MANAGE)
                                .returningData(),
                        this::snapshot)
                .bound();
    }

    /** Any caller may ask each member for its status. Request samples are metrics, which need a permission on the cluster. */
    private static void checkClusterStatus(PermissionSet permissions, Caller caller, ClusterStatusRequest request) {
        if (request.getSamples() == 0) {
            permissions.requireAny();
        } else {
            permissions.require(RequiredPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_READ));
        }
    }

    private CompletableFuture<StatusResponse> status(Caller caller, StatusRequest request) {
        return replica.localCalls()
                .status()
                .thenApply(metrics::complete)
                .thenApply(backup.get()::withHistory)
                .thenCompose(status -> metrics.withDataProblems(caller, status));
    }

    private CompletableFuture<HashResponse> hash(Caller caller, HashRequest request) {
        Requests.revision("revision", request.getRevision());
        return reads.large(Reads.LOCAL, view -> {
            ContentHash hash = view.hash(request.getRevision());
            long revision = request.getRevision() == 0 ? view.revision() : request.getRevision();
            return HashResponse.newBuilder()
                    .setHeader(headers.at(view.revision()))
                    .setHash(hash.hash())
                    .setEntries(hash.entries())
                    .setHashRevision(revision)
                    .setCompactRevision(view.compactRevision())
                    .build();
        });
    }

    private void snapshot(Caller caller, SnapshotRequest request, ServerCallStreamObserver<SnapshotChunk> call) {
        snapshots.start(call, request);
    }
}
