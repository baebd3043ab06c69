package dev.store.server.compat.etcd;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Delete;
import dev.store.raft.Caller;
import dev.store.server.compat.etcd.v3.DeleteRangeRequest;
import dev.store.server.compat.etcd.v3.LockGrpc;
import dev.store.server.compat.etcd.v3.LockRequest;
import dev.store.server.compat.etcd.v3.LockResponse;
import dev.store.server.compat.etcd.v3.UnlockRequest;
import dev.store.server.compat.etcd.v3.UnlockResponse;
import dev.store.server.core.grpc.CallTime;
import dev.store.server.core.grpc.Replies;
import dev.store.server.core.grpc.ServiceMethods;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CompletableFuture;

/** etcd's Lock service. */
final class EtcdLocks implements BindableService {
    private final Line line;
    private final EtcdParts parts;

    EtcdLocks(Line line) {
        this.line = line;
        this.parts = line.parts();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(LockGrpc.getServiceDescriptor(), Caller.ETCD)
                .serve(LockGrpc.getLockMethod(), EtcdRules.stand(request -> request.getName()), this::lock)
                .answer(LockGrpc.getUnlockMethod(), EtcdRules.write(request -> request.getKey()), this::unlock)
                .bound();
    }

    private void lock(Caller caller, LockRequest request, ServerCallStreamObserver<LockResponse> call) {
        new LineCall<>(
                        caller,
                        line,
                        call,
                        (place, revision) -> LockResponse.newBuilder()
                                .setHeader(parts.headers().at(revision))
                                .setKey(place.key())
                                .build(),
                        "mutex: session is expired")
                .start(entered -> entered.enter(
                        caller, KeySelection.queuePrefix(request.getName()), request.getLease(), ByteString.EMPTY));
    }

    private CompletableFuture<UnlockResponse> unlock(Caller caller, UnlockRequest request) {
        Delete delete = TxnForm.delete(
                DeleteRangeRequest.newBuilder().setKey(request.getKey()).build());
        return parts.replica()
                .propose(caller.command().setDelete(delete).build(), CallTime.left())
                .thenApply(Replies::successful)
                .thenApply(result -> UnlockResponse.newBuilder()
                        .setHeader(parts.headers().at(result.getRevision()))
                        .build());
    }
}
