package dev.store.server.zookeeper;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessMode;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.BuiltInRoles;
import dev.store.raft.keyspace.znode.ZnodeAcls;
import dev.store.raft.keyspace.znode.ZnodePermissions;
import dev.store.raft.v1.TokenHolder;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeIdentity;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.ClientCertificateFilter;
import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.kernel.tls.NodeTls;
import dev.store.server.kernel.tls.PeerCertificate;
import io.grpc.Metadata;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The identities of one connection. The {@link Caller} has Store's permissions, and comes from a client certificate or a token.
 * The ZooKeeper identities are matched against ACLs. Only the connection's event loop uses this object.
 */
final class ClientIdentity {
    /** The name of the interface, for the audit log. */
    static final String VIA = "zookeeper";

    /** A token is the password of this digest user, because many programs can be configured only with a digest. */
    static final String TOKEN_USER = "store-token:";

    private final Authorizer authorizer;
    private final Channel channel;
    private final Caller anonymous;
    private final Metadata headers = new Metadata();
    private List<ZnodeIdentity> identities;
    private Caller caller;
    private @Nullable String certificate;

    /** The digest of the token that the client has presented last. It is one of the identities. */
    private @Nullable ZnodeIdentity token;

    /** The caller's permissions, and the table that they come from. */
    private @Nullable ZnodePermissions permissions;

    private @Nullable AccessTable permissionsTable;

    ClientIdentity(Authorizer authorizer, Channel channel, String namespace) {
        this.authorizer = authorizer;
        this.channel = channel;
        // Without the zone of an IPv6 address.
        String address = ((InetSocketAddress) channel.remoteAddress())
                .getAddress()
                .getHostAddress()
                .split("%", 2)[0];
        this.anonymous = Caller.anonymous(address, VIA).in(namespace);
        this.caller = anonymous;
        this.identities = List.of(AclRequests.network(address));
    }

    Caller caller() {
        return caller;
    }

    /** The identities for ACLs. A valid token has its holder, with the current roles. */
    List<ZnodeIdentity> identities() {
        if (token == null || caller.principal().isEmpty() || !authorizer.isValid(caller)) {
            return identities;
        }
        return identities.stream()
                .map(own ->
                        own.equals(token) ? own.toBuilder().setHolder(holder()).build() : own)
                .toList();
    }

    /** Only a service token is replaced under another name. Unrelated tokens share the built-in roles. */
    private TokenHolder holder() {
        TokenHolder.Builder holder = TokenHolder.newBuilder().setPrincipal(caller.principal());
        if (caller.principal().startsWith(AccessTable.TOKEN_PREFIX)) {
            authorizer.table().rolesOf(caller).stream()
                    .filter(role -> !BuiltInRoles.all().containsKey(role))
                    .forEach(holder::addRoles);
        }
        return holder.build();
    }

    /** Authenticates the client certificate, if there is one. Call it once the TLS handshake is complete. */
    CompletableFuture<Void> authenticateCertificate() {
        PeerCertificate peer = NodeTls.clientCertificate(channel);
        if (peer == null) {
            return CompletableFuture.completedFuture(null);
        }
        certificate = ClientCertificateFilter.of(channel);
        // The CA of an identity provider may issue only that provider's identities.
        if (peer.ofCluster()) {
            add(identity(
                    AclRequests.X509,
                    peer.certificate().getSubjectX500Principal().getName()));
        }
        return authenticate("zookeeper.connect");
    }

    /**
     * Adds the identity of an auth request. Most programs have only one credential setting, so another digest can follow a token:
     * {@code store-token:TOKEN:USER:PASSWORD}. Fails with {@code UNAUTHENTICATED} if the request is refused.
     */
    CompletableFuture<Void> authenticate(Request.Auth auth) {
        boolean known = identities.stream().anyMatch(own -> own.getScheme().equals(auth.scheme()));
        if (!auth.scheme().equals(AclRequests.DIGEST)) {
            return known ? CompletableFuture.completedFuture(null) : refused("the scheme is not supported");
        }
        String credential = auth.credential().toStringUtf8();
        String[] parts = credential.split(":", 3);
        List<ZnodeIdentity> digests = isToken(auth) && parts.length == 3
                ? List.of(digest(credential), digest(parts[2]))
                : List.of(digest(credential));
        if (digests.stream().anyMatch(digest -> AclRequests.user(digest).length() > AclRequests.IDENTITY_CHARACTERS / 2)
                || identities.size() + digests.size() > Limits.ZOOKEEPER_IDENTITIES) {
            return refused("the user name is too long, or the connection has too many identities");
        }
        digests.forEach(this::add);
        if (!isToken(auth)) {
            return CompletableFuture.completedFuture(null);
        }
        if (credential.length() > GrpcPort.MAX_HEADER_BYTES) {
            return refused("the token is too long");
        }
        headers.discardAll(Authorizer.AUTHORIZATION);
        headers.put(Authorizer.AUTHORIZATION, parts[1]);
        token = digests.get(0);
        return authenticate(OpCode.AUTH.method());
    }

    private CompletableFuture<Void> authenticate(String method) {
        return authorizer
                .authorize(headers, certificate, anonymous, method, (granted, by) -> granted.requireNothing())
                .thenAcceptAsync(
                        authenticated -> {
                            caller = authenticated;
                            permissions = null;
                        },
                        channel.eventLoop());
    }

    private static CompletableFuture<Void> refused(String reason) {
        return CompletableFuture.failedFuture(new StoreException(ErrorCode.UNAUTHENTICATED, reason));
    }

    private static ZnodeIdentity digest(String credential) {
        return identity(AclRequests.DIGEST, credential.split(":", 2)[0] + ":" + sha1(credential));
    }

    private static ZnodeIdentity identity(String scheme, String text) {
        return ZnodeIdentity.newBuilder().setScheme(scheme).setText(text).build();
    }

    private void add(ZnodeIdentity identity) {
        identities = Stream.concat(identities.stream(), Stream.of(identity))
                .distinct()
                .toList();
    }

    private static String sha1(String credential) {
        try {
            return Base64.getEncoder()
                    .encodeToString(
                            MessageDigest.getInstance("SHA-1").digest(credential.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-1", e);
        }
    }

    /** Whether an auth request presents a token, valid or not. */
    static boolean isToken(Request.Auth auth) {
        return auth.scheme().equals(AclRequests.DIGEST)
                && auth.credential().startsWith(ByteString.copyFromUtf8(TOKEN_USER));
    }

    /** Whether access control is enforced and the caller's token or certificate is no longer valid. */
    boolean isRevoked() {
        return isEnforced() && !authorizer.isValid(caller);
    }

    /** Whether the caller may have a stored session. */
    boolean mayOpenSession() {
        return !isEnforced() || isGranted(ZnodePermissions::requireSession);
    }

    /** Whether the caller may know that a node exists or has changed. */
    boolean maySee(String path) {
        return !isEnforced() || isGranted(granted -> granted.requireStat(path));
    }

    /** Whether a node is an ancestor of paths that the caller may write. */
    boolean mayWriteBelow(String path) {
        return permissions().allowsSomeBelow(AccessAction.ACCESS_ACTION_WRITE, path);
    }

    /** Whether a check passes at once. If not, {@link #authorize} decides. */
    boolean passes(Consumer<ZnodePermissions> check) {
        return authorizer.isAccessControlOff() || isGranted(check);
    }

    /** Repeats a check with the leader's newest permissions, and reports a denial. It fails only in the mode enforce. */
    CompletableFuture<?> authorize(String method, Consumer<ZnodePermissions> check) {
        return authorizer.authorize(
                headers,
                certificate,
                anonymous,
                method,
                (granted, by) -> check.accept(new ZnodePermissions(granted, anonymous.namespace())));
    }

    /** Whether a node's stored ACL gives the client one of these permission bits, or does not apply to it. */
    boolean isAllowed(String path, List<ZnodeAcl> acl, int bits) {
        return acl.isEmpty()
                || (ZnodeAcls.granted(acl, identities()) & bits) != 0
                || (authorizer.isValid(caller) && permissions().isSuperUser(path));
    }

    boolean isEnforced() {
        return authorizer.table().mode() == AccessMode.ACCESS_MODE_ENFORCE;
    }

    private boolean isGranted(Consumer<ZnodePermissions> check) {
        try {
            check.accept(permissions());
            return true;
        } catch (StoreException e) {
            return false;
        }
    }

    private ZnodePermissions permissions() {
        AccessTable table = authorizer.table();
        if (permissions == null || table != permissionsTable) {
            permissions = new ZnodePermissions(table.permissions(caller), anonymous.namespace());
            permissionsTable = table;
        }
        return permissions;
    }
}
