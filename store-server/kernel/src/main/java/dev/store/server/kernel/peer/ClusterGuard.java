package dev.store.server.kernel.peer;

import com.google.common.hash.Hashing;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.FoundingCheck;
import dev.store.raft.FoundingId;
import dev.store.raft.MemberClients;
import io.grpc.CallCredentials;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Adds the cluster id to outgoing peer calls, and rejects incoming calls from another cluster. If an address is
 * reassigned to another cluster, a follower must not forward its writes to that cluster's leader. Outgoing calls also
 * carry the member's name and the secret that {@link PeerCallbackAuthenticator} verifies.
 *
 * <p>The {@link FoundingId} does the same for two histories of one cluster.
 */
public final class ClusterGuard extends CallCredentials implements ServerInterceptor {
    private static final Metadata.Key<String> CLUSTER =
            Metadata.Key.of("store-cluster", Metadata.ASCII_STRING_MARSHALLER);

    static final Metadata.Key<String> MEMBER = Metadata.Key.of("store-member", Metadata.ASCII_STRING_MARSHALLER);
    static final Metadata.Key<String> SECRET = Metadata.Key.of("store-proof", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> FOUNDING =
            Metadata.Key.of("store-founding", Metadata.ASCII_STRING_MARSHALLER);

    /** Error detail with the name of the member that refused a call from another history. */
    private static final String REFUSED_BY = "refused_by";

    private final String cluster;
    private final String member;
    private final String secret;

    /** Null until the replica has opened its data directory, which is before the port opens. */
    private volatile @Nullable FoundingCheck founding;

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

    void checkFounding(FoundingCheck check) {
        founding = check;
    }

    /** Whether a member of another history was met in the last seconds. */
    public boolean meetsAnotherHistory() {
        FoundingCheck check = founding;
        return check != null && check.meetsAnotherHistory();
    }

    /** Reports a member of another history that has refused a call. That member may never call this one. */
    void noteFailure(StoreException error) {
        FoundingCheck check = founding;
        String theirs = error.details().get(MemberClients.FOUNDING_ID);
        if (check != null && theirs != null) {
            var _ = check.refusal(error.details().getOrDefault(REFUSED_BY, ""), FoundingId.parse(theirs));
        }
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
        FoundingCheck check = founding;
        if (check != null) {
            headers.put(FOUNDING, check.id().toString());
        }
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
        FoundingCheck check = founding;
        if (check != null) {
            String refusal = check.refusal(
                    Objects.requireNonNullElse(headers.get(MEMBER), ""), FoundingId.parse(headers.get(FOUNDING)));
            if (refusal != null) {
                throw new StoreException(
                        ErrorCode.UNREACHABLE,
                        refusal,
                        Map.of(MemberClients.FOUNDING_ID, check.id().toString(), REFUSED_BY, member),
                        null);
            }
        }
        return next.startCall(call, headers);
    }
}
