package dev.store.server.kernel.peer;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.raft.MemberClients;
import dev.store.server.kernel.admission.BufferedCallListener;
import dev.store.server.kernel.collections.BoundedMap;
import dev.store.server.peer.v1.VouchRequest;
import dev.store.server.peer.v1.VouchResponse;
import dev.store.server.peer.v1.VoucherGrpc;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates peer calls by callback, when access control is enforced without TLS. Peer calls must be authenticated
 * because they act with the permissions of whichever principal they name.
 *
 * <p>The caller claims a member name and sends a secret. This interceptor calls that member at its registered address,
 * and asks whether the secret is its own. Each {@link MemberSecret} is verified only once.
 */
public final class PeerCallbackAuthenticator implements ServerInterceptor {
    /** Far more than a cluster has members, so that only those that were replaced are evicted. */
    private static final int MAX_VERIFIED = 256;

    private static final int TIMEOUT_SECONDS = 5;
    /** The maximum number of concurrent callbacks. A cluster has fewer members than this. */
    private static final int MAX_CALLBACKS = 64;

    private final BooleanSupplier needed;
    private final Function<String, @Nullable Channel> members;
    /** The verified secret of each member. */
    private final Map<String, String> verified = Collections.synchronizedMap(BoundedMap.lru(MAX_VERIFIED));

    private final Semaphore room = new Semaphore(MAX_CALLBACKS);

    /**
     * Creates the interceptor.
     *
     * @param needed whether peers must be authenticated and TLS does not do it
     * @param members returns a channel to the member with a name; null if there is no such member
     */
    public PeerCallbackAuthenticator(BooleanSupplier needed, Function<String, @Nullable Channel> members) {
        this.needed = needed;
        this.members = members;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        // A stream is always checked, because it may still be open when access control is switched on.
        if (!needed.getAsBoolean() && call.getMethodDescriptor().getType().clientSendsOneMessage()) {
            return next.startCall(call, headers);
        }
        String member = headers.get(ClusterGuard.MEMBER);
        String secret = headers.get(ClusterGuard.SECRET);
        if (member != null && secret != null && secret.equals(verified.get(member))) {
            return next.startCall(call, headers);
        }
        Channel itself = member == null || secret == null ? null : members.apply(member);
        if (itself == null || !room.tryAcquire()) {
            throw refused(member);
        }
        BufferedCallListener<Q> held = new BufferedCallListener<>();
        VouchRequest question = VouchRequest.newBuilder()
                .setProofHash(ByteString.copyFrom(ClusterGuard.hash(secret)))
                .build();
        Futures.addCallback(
                VoucherGrpc.newFutureStub(itself)
                        .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .vouch(question),
                new FutureCallback<VouchResponse>() {
                    @Override
                    public void onSuccess(@Nullable VouchResponse response) {
                        room.release();
                        if (response != null && response.getOwn()) {
                            verified.put(member, secret);
                            held.serve(next.startCall(call, headers));
                        } else {
                            refuse(call, refused(member));
                        }
                    }

                    @Override
                    public void onFailure(Throwable failure) {
                        room.release();
                        refuse(call, refused(member));
                    }
                },
                Context.current().fixedContextExecutor(MoreExecutors.directExecutor()));
        return held;
    }

    private static void refuse(ServerCall<?, ?> call, StoreException reason) {
        var status = GrpcErrors.toGrpc(reason);
        call.close(status.getStatus(), status.getTrailers() == null ? new Metadata() : status.getTrailers());
    }

    private static StoreException refused(@Nullable String member) {
        return new StoreException(
                ErrorCode.UNREACHABLE,
                "caller: "
                        + (member == null
                                ? "sent no member name"
                                : "member \"" + member + "\" did not confirm that it made this call")
                        + " (expected: a member of this cluster; to admit a member that has moved, run"
                        + " `store access mode observe`)",
                Map.of(MemberClients.UNKNOWN_CALLER, "true"),
                null);
    }
}
