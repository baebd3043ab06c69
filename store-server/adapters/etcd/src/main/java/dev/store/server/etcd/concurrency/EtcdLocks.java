package dev.store.server.etcd.concurrency;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Delete;
import dev.store.raft.Caller;
import dev.store.server.etcd.protocol.EtcdContext;
import dev.store.server.etcd.protocol.EtcdMethodPermissions;
import dev.store.server.etcd.protocol.EtcdTxnTranslator;
import dev.store.server.etcd.protocol.KeySelection;
import dev.store.server.etcd.v3.DeleteRangeRequest;
import dev.store.server.etcd.v3.LockGrpc;
import dev.store.server.etcd.v3.LockRequest;
import dev.store.server.etcd.v3.LockResponse;
import dev.store.server.etcd.v3.UnlockRequest;
import dev.store.server.etcd.v3.UnlockResponse;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.kernel.read.CallDeadline;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CompletableFuture;

/** etcd's Lock service. */
public final class EtcdLocks implements BindableService {
    private final EtcdWaitQueue queue;
    private final EtcdContext context;

    public EtcdLocks(EtcdWaitQueue queue) {
        this.queue = queue;
        this.context = queue.context();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(LockGrpc.getServiceDescriptor(), Caller.ETCD)
                .serve(
                        LockGrpc.getLockMethod(),
                        EtcdMethodPermissions.joinQueue(request -> request.getName()),
                        this::lock)
                .as(WorkClass.SUBSCRIPTION)
                .unary(
                        LockGrpc.getUnlockMethod(),
                        EtcdMethodPermissions.write(request -> request.getKey()),
                        this::unlock)
                .as(WorkClass.ADMINISTRATION)
                .bound();
    }

    private void lock(Caller caller, LockRequest request, ServerCallStreamObserver<LockResponse> call) {
        new EtcdWaitingCall<>(
                        caller,
                        queue,
                        call,
                        (position, revision) -> LockResponse.newBuilder()
                                .setHeader(context.headers().at(revision))
                                .setKey(position.key())
                                .build(),
                        "mutex: session is expired")
                .start(entered -> entered.join(
                        caller, KeySelection.queuePrefix(request.getName()), request.getLease(), ByteString.EMPTY));
    }

    private CompletableFuture<UnlockResponse> unlock(Caller caller, UnlockRequest request) {
        Delete delete = EtcdTxnTranslator.delete(
                DeleteRangeRequest.newBuilder().setKey(request.getKey()).build());
        return context.replica()
                .propose(caller.command().setDelete(delete).build(), CallDeadline.remaining())
                .thenApply(UnaryResponses::successful)
                .thenApply(result -> UnlockResponse.newBuilder()
                        .setHeader(context.headers().at(result.getRevision()))
                        .build());
    }
}
