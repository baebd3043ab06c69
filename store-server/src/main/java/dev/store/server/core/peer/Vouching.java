package dev.store.server.core.peer;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.raft.Members;
import dev.store.server.core.peer.v1.VouchRequest;
import dev.store.server.core.peer.v1.VouchResponse;
import dev.store.server.core.peer.v1.VoucherGrpc;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Where rights hold without TLS, lets nobody make the calls of members whom no member vouches for: calls of members carry the
 * rights of whomever they name. The member that a caller says to be is asked, at the address that the cluster knows it by,
 * whether the call's proof is its own: once for each {@link MemberProof}.
 */
public final class Vouching implements ServerInterceptor {
    private static final int PATIENCE_SECONDS = 5;
    /** So many are asked about at a time; there are fewer members. */
    private static final int MOST = 64;

    private final BooleanSupplier needed;
    private final Function<String, @Nullable Channel> members;
    /** The proof of each member that was vouched for. */
    private final Map<String, String> believed = new ConcurrentHashMap<>();

    private final Semaphore room = new Semaphore(MOST);

    /**
     * Makes one.
     *
     * @param needed whether nothing else tells who is a member
     * @param members reaches a member by its name; null if there is none of that name
     */
    public Vouching(BooleanSupplier needed, Function<String, @Nullable Channel> members) {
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
        String proof = headers.get(ClusterGuard.PROOF);
        if (member != null && proof != null && proof.equals(believed.get(member))) {
            return next.startCall(call, headers);
        }
        Channel itself = member == null || proof == null ? null : members.apply(member);
        if (itself == null || !room.tryAcquire()) {
            throw refused(member);
        }
        HeldCall<Q> held = new HeldCall<>();
        VouchRequest question = VouchRequest.newBuilder()
                .setProofHash(ByteString.copyFrom(ClusterGuard.hash(proof)))
                .build();
        Futures.addCallback(
                VoucherGrpc.newFutureStub(itself)
                        .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS)
                        .vouch(question),
                new FutureCallback<VouchResponse>() {
                    @Override
                    public void onSuccess(@Nullable VouchResponse answer) {
                        room.release();
                        if (answer != null && answer.getOwn()) {
                            believed.put(member, proof);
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
                MoreExecutors.directExecutor());
        return held;
    }

    private static void refuse(ServerCall<?, ?> call, StoreException reason) {
        var status = GrpcErrors.toGrpc(reason);
        call.close(status.getStatus(), status.getTrailers() == null ? new Metadata() : status.getTrailers());
    }

    private static StoreException refused(@Nullable String member) {
        return new StoreException(
                ErrorCode.UNREACHABLE,
                "caller: " + (member == null ? "says no name" : "member \"" + member + "\" does not vouch for it")
                        + " (expected: a member of this cluster; one that has moved gets in during `store access mode observe`)",
                Map.of(Members.UNKNOWN_CALLER, "true"),
                null);
    }
}
