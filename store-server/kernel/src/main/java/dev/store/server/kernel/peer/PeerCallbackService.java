package dev.store.server.kernel.peer;

import dev.store.server.peer.v1.VouchRequest;
import dev.store.server.peer.v1.VouchResponse;
import dev.store.server.peer.v1.VoucherGrpc;
import io.grpc.stub.StreamObserver;

/** Serves the callback of {@link PeerCallbackAuthenticator}: tells another member whether a secret is this member's. */
public final class PeerCallbackService extends VoucherGrpc.VoucherImplBase {
    private final ClusterGuard guard;

    public PeerCallbackService(ClusterGuard guard) {
        this.guard = guard;
    }

    @Override
    public void vouch(VouchRequest request, StreamObserver<VouchResponse> call) {
        call.onNext(VouchResponse.newBuilder()
                .setOwn(guard.isOwn(request.getProofHash().toByteArray()))
                .build());
        call.onCompleted();
    }
}
