package dev.store.server.etcd.concurrency;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.server.etcd.concurrency.EtcdWaitQueue.Position;
import dev.store.server.etcd.protocol.EtcdContext;
import dev.store.server.etcd.protocol.EtcdErrors;
import dev.store.server.etcd.protocol.EtcdKeyValues;
import dev.store.server.etcd.protocol.EtcdMethodPermissions;
import dev.store.server.etcd.protocol.KeySelection;
import dev.store.server.etcd.v3.CampaignRequest;
import dev.store.server.etcd.v3.CampaignResponse;
import dev.store.server.etcd.v3.ElectionGrpc;
import dev.store.server.etcd.v3.KeyValue;
import dev.store.server.etcd.v3.LeaderKey;
import dev.store.server.etcd.v3.LeaderRequest;
import dev.store.server.etcd.v3.LeaderResponse;
import dev.store.server.etcd.v3.ProclaimRequest;
import dev.store.server.etcd.v3.ProclaimResponse;
import dev.store.server.etcd.v3.ResignRequest;
import dev.store.server.etcd.v3.ResignResponse;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.quota.Quotas;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** etcd's Election service. Candidates wait in a queue of keys; the first one is the leader, and publishes a value. */
public final class EtcdElections implements BindableService {
    private final EtcdWaitQueue queue;
    private final Quotas quotas;
    private final EtcdContext context;
    private final Set<ObserveCall> observers = ConcurrentHashMap.newKeySet();

    public EtcdElections(EtcdWaitQueue queue, Quotas quotas) {
        this.quotas = quotas;
        this.queue = queue;
        this.context = queue.context();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(ElectionGrpc.getServiceDescriptor(), Caller.ETCD)
                .serve(
                        ElectionGrpc.getCampaignMethod(),
                        EtcdMethodPermissions.joinQueue(request -> request.getName()),
                        this::campaign)
                .as(WorkClass.SUBSCRIPTION)
                .unary(
                        ElectionGrpc.getProclaimMethod(),
                        EtcdMethodPermissions.write(
                                request -> request.getLeader().getKey()),
                        this::proclaim)
                .unary(
                        ElectionGrpc.getResignMethod(),
                        EtcdMethodPermissions.write(
                                request -> request.getLeader().getKey()),
                        this::resign)
                .as(WorkClass.ADMINISTRATION)
                .unary(
                        ElectionGrpc.getLeaderMethod(),
                        EtcdMethodPermissions.readLeader(request -> request.getName()),
                        this::leader)
                .serve(
                        ElectionGrpc.getObserveMethod(),
                        EtcdMethodPermissions.readLeader(request -> request.getName()),
                        this::observe)
                .as(WorkClass.SUBSCRIPTION)
                .bound();
    }

    private void campaign(Caller caller, CampaignRequest request, ServerCallStreamObserver<CampaignResponse> call) {
        new EtcdWaitingCall<>(
                        caller,
                        queue,
                        call,
                        (position, revision) -> CampaignResponse.newBuilder()
                                .setHeader(context.headers().at(revision))
                                .setLeader(LeaderKey.newBuilder()
                                        .setName(request.getName())
                                        .setKey(position.key())
                                        .setRev(position.createRevision())
                                        .setLease(position.lease()))
                                .build(),
                        "election: session expired")
                .start(entered -> entered.join(
                                caller,
                                KeySelection.queuePrefix(request.getName()),
                                request.getLease(),
                                request.getValue())
                        .thenCompose(position -> withValue(caller, position, request.getValue())));
    }

    /** Updates the value if the lease was already in the queue with a different one. */
    private CompletableFuture<Position> withValue(Caller caller, Position position, ByteString value) {
        return position.value().equals(value)
                ? CompletableFuture.completedFuture(position)
                : queue.setValue(caller, position.key(), position.createRevision(), position.lease(), value)
                        .thenApply(result -> position);
    }

    private CompletableFuture<ProclaimResponse> proclaim(Caller caller, ProclaimRequest request) {
        LeaderKey leader = present(request.hasLeader(), request.getLeader());
        return queue.setValue(caller, leader.getKey(), leader.getRev(), leader.getLease(), request.getValue())
                .thenApply(result -> {
                    if (!result.getTxn().getSucceeded()) {
                        throw EtcdErrors.plain("election: not leader");
                    }
                    return ProclaimResponse.newBuilder()
                            .setHeader(context.headers().at(result.getRevision()))
                            .build();
                });
    }

    private CompletableFuture<ResignResponse> resign(Caller caller, ResignRequest request) {
        LeaderKey leader = present(request.hasLeader(), request.getLeader());
        return queue.leave(caller, leader.getKey(), leader.getRev())
                .thenApply(result -> ResignResponse.newBuilder()
                        .setHeader(context.headers().at(result.getRevision()))
                        .build());
    }

    private static LeaderKey present(boolean given, LeaderKey leader) {
        if (!given) {
            throw EtcdErrors.plain("\"leader\" field must be provided");
        }
        if (leader.getKey().isEmpty()) {
            throw EtcdErrors.emptyKey();
        }
        return leader;
    }

    private CompletableFuture<LeaderResponse> leader(Caller caller, LeaderRequest request) {
        return context.reads().large(ReadOptions.getDefaultInstance(), view -> {
            KeyValue first = first(view, KeySelection.queuePrefix(request.getName()));
            if (first == null) {
                throw EtcdErrors.plain("election: no leader");
            }
            return LeaderResponse.newBuilder()
                    .setHeader(context.headers().at(view.revision()))
                    .setKv(first)
                    .build();
        });
    }

    private static @Nullable KeyValue first(KeyspaceView view, ByteString prefix) {
        ByteString key = ByteString.EMPTY;
        KeyRecord oldest = null;
        try (KeyspaceView.KeyCursor cursor = view.scan(KeySelection.prefix(prefix), 0)) {
            while (cursor.next()) {
                KeyRecord found = cursor.keyRecord();
                if (oldest == null || found.createRevision() < oldest.createRevision()) {
                    key = ScopedKey.key(cursor.scopedKey());
                    oldest = found;
                }
            }
        }
        return oldest == null ? null : EtcdKeyValues.of(key, oldest, true);
    }

    private void observe(Caller caller, LeaderRequest request, ServerCallStreamObserver<LeaderResponse> call) {
        quotas.countCallAsWatch(caller.namespace());
        ObserveCall observer = new ObserveCall(context, call, KeySelection.queuePrefix(request.getName()));
        observers.add(observer);
        var _ = observer.whenClosed().thenRun(() -> observers.remove(observer));
        observer.start();
    }

    /** Closes all observe streams, so that their clients reconnect to another member. */
    public void stop() {
        observers.forEach(ObserveCall::stop);
    }
}
