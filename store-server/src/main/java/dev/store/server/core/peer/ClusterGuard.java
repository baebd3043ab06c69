package dev.store.server.core.peer;

import com.google.common.hash.Hashing;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.grpc.CallCredentials;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.UUID;
import java.util.concurrent.Executor;

/**
 * Keeps members of different clusters apart: an address that was given to another cluster must not make one cluster's
 * follower forward its writes to the other's leader. A member says its name too, and what {@link Vouching} has it asked for.
 */
public final class ClusterGuard extends CallCredentials implements ServerInterceptor {
    private static final Metadata.Key<String> CLUSTER =
            Metadata.Key.of("store-cluster", Metadata.ASCII_STRING_MARSHALLER);

    static final Metadata.Key<String> MEMBER = Metadata.Key.of("store-member", Metadata.ASCII_STRING_MARSHALLER);
    static final Metadata.Key<String> PROOF = Metadata.Key.of("store-proof", Metadata.ASCII_STRING_MARSHALLER);

    private final String cluster;
    private final String member;
    private final String proof;

    /** @param member name of this one */
    public ClusterGuard(UUID cluster, String member) {
        this(cluster, member, MemberProof.random());
    }

    /** The same with the {@link MemberProof} of a data folder. */
    public ClusterGuard(UUID cluster, String member, String proof) {
        this.cluster = cluster.toString();
        this.member = member;
        this.proof = proof;
    }

    /** Whether a hash is that of this member's proof. */
    boolean isOwn(byte[] proofHash) {
        return MessageDigest.isEqual(proofHash, hash(proof));
    }

    static byte[] hash(String proof) {
        return Hashing.sha256().hashString(proof, StandardCharsets.US_ASCII).asBytes();
    }

    @Override
    public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier applier) {
        Metadata headers = new Metadata();
        headers.put(CLUSTER, cluster);
        headers.put(MEMBER, member);
        headers.put(PROOF, proof);
        applier.apply(headers);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String caller = headers.get(CLUSTER);
        if (!cluster.equals(caller)) {
            throw new StoreException(
                    ErrorCode.UNREACHABLE, "cluster of the caller: " + caller + " (expected: " + cluster + ")");
        }
        return next.startCall(call, headers);
    }
}
