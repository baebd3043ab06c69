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
 * Adds the cluster id to outgoing peer calls, and rejects incoming calls from another cluster. If an address is
 * reassigned to another cluster, a follower must not forward its writes to that cluster's leader. Outgoing calls also
 * carry the member's name and the secret that {@link PeerCallbackAuthenticator} verifies.
 */
public final class ClusterGuard extends CallCredentials implements ServerInterceptor {
    private static final Metadata.Key<String> CLUSTER =
            Metadata.Key.of("store-cluster", Metadata.ASCII_STRING_MARSHALLER);

    static final Metadata.Key<String> MEMBER = Metadata.Key.of("store-member", Metadata.ASCII_STRING_MARSHALLER);
    static final Metadata.Key<String> SECRET = Metadata.Key.of("store-proof", Metadata.ASCII_STRING_MARSHALLER);

    private final String cluster;
    private final String member;
    private final String secret;

    /**
     * @param member the name of this member
     */
    public ClusterGuard(UUID cluster, String member) {
        this(cluster, member, MemberSecret.random());
    }

    /** Creates a guard with the {@link MemberSecret} of a data directory. */
    public ClusterGuard(UUID cluster, String member, String secret) {
        this.cluster = cluster.toString();
        this.member = member;
        this.secret = secret;
    }

    /** Whether a hash is that of this member's secret. */
    boolean isOwn(byte[] proofHash) {
        return MessageDigest.isEqual(proofHash, hash(secret));
    }

    static byte[] hash(String secret) {
        return Hashing.sha256().hashString(secret, StandardCharsets.US_ASCII).asBytes();
    }

    @Override
    public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier applier) {
        Metadata headers = new Metadata();
        headers.put(CLUSTER, cluster);
        headers.put(MEMBER, member);
        headers.put(SECRET, secret);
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
