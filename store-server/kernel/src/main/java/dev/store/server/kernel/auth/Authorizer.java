package dev.store.server.kernel.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.internal.Sha256;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import io.grpc.Metadata;
import io.grpc.ServerTransportFilter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates and authorizes every client request, in every protocol. The state machine checks writes again when it
 * applies them. The access control modes {@code observe} (denials are only reported) and {@code enforce} run the same
 * checks and differ only in {@link #deny}.
 */
public final class Authorizer {
    /** The user that DNS queries run as. No credential authenticates as it, so its roles open no other protocol. */
    public static final String DNS_USER = "anonymous:dns";

    /**
     * The timeout for catching up with the leader. A lagging member may not yet know a user or permission that another
     * member has acknowledged.
     */
    private static final Duration CATCH_UP = Duration.ofSeconds(1);

    /** Carries {@code Bearer TOKEN}. */
    public static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** The header in which etcd clients send their token. */
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    private static final String BEARER = "Bearer ";

    private final Supplier<AccessTable> access;
    private final Supplier<CompletableFuture<?>> catchUp;
    private final LongSupplier clockMs;
    private final NetworkExposure exposure;
    private final Authenticator authenticator;
    private final List<DenialListener> observers = new CopyOnWriteArrayList<>();
    private volatile @Nullable AuditRecorder recorder;

    /** Authenticates the credentials of identity providers, which are not stored in the cluster. */
    @FunctionalInterface
    public interface Verifier {
        /** The identity of a token; null if it is not a provider's. Fails with {@code UNAUTHENTICATED} if it is not valid. */
        @Nullable
        Identity verify(String token);

        /** The identity of a client certificate; null if it is not a provider's. */
        default @Nullable Identity verifyCertificate(ClientCertificate certificate) {
            return null;
        }
    }

    /** A listener for calls that were denied, or would have been denied in {@code enforce} mode. */
    @FunctionalInterface
    public interface DenialListener {
        /**
         * Reports a denial.
         *
         * @param enforced whether the call was rejected
         */
        void denied(Caller caller, String method, StoreException reason, boolean enforced);
    }

    /** Records requests in the audit log. */
    public interface AuditRecorder {
        /** Whether requests of this category are recorded. */
        boolean wants(MethodPermission.AuditCategory category);

        /**
         * Records a successful request.
         *
         * @param revision the revision in the response; 0 if it has none
         */
        void done(
                Caller caller, MethodPermission.AuditCategory category, String method, Message request, long revision);

        /**
         * Records a request that failed for a reason other than a missing permission.
         *
         * @param definite false if the request may have taken effect nevertheless
         */
        void failed(
                Caller caller,
                MethodPermission.AuditCategory category,
                String method,
                Message request,
                String reason,
                boolean definite);
    }

    Authorizer(Supplier<AccessTable> access, Supplier<CompletableFuture<?>> catchUp, LongSupplier clockMs) {
        this(access, catchUp, clockMs, NetworkExposure.NONE);
    }

    private Authorizer(
            Supplier<AccessTable> access,
            Supplier<CompletableFuture<?>> catchUp,
            LongSupplier clockMs,
            NetworkExposure exposure) {
        this.exposure = exposure;
        this.access = access;
        this.catchUp = catchUp;
        this.clockMs = clockMs;
        this.authenticator = new Authenticator(access, clockMs);
    }

    /** Creates the authorizer of a member that listens on loopback only. */
    public static Authorizer of(Replica replica) {
        return of(replica, NetworkExposure.NONE);
    }

    /** Creates the authorizer of a member. Where its state would admit too much, it enforces access control without any users. */
    public static Authorizer of(Replica replica, NetworkExposure exposure) {
        AccessTable closed = AccessTable.empty().with(AccessMode.ACCESS_MODE_ENFORCE);
        AccessTable empty = exposure.deniesAll(AccessTable.empty()) ? closed : AccessTable.empty();
        Supplier<AccessTable> access = () -> {
            try {
                AccessTable table = replica.access();
                return exposure.deniesAll(table) ? closed : table;
            } catch (StoreException e) {
                // A member that is still joining has no data, and serves only its own status.
                return empty;
            }
        };
        return new Authorizer(
                access,
                () -> replica.fresh(ReadOptions.getDefaultInstance(), CATCH_UP),
                System::currentTimeMillis,
                exposure);
    }

    /** Creates an authorizer with access control off and no users. */
    public static Authorizer open() {
        AccessTable empty = AccessTable.empty();
        return new Authorizer(() -> empty, () -> CompletableFuture.completedFuture(null), System::currentTimeMillis);
    }

    /** Makes this the authorizer of all calls of a gRPC server. A server without this filter denies every call. */
    public ServerTransportFilter transportFilter() {
        return new CallerResolver.TransportFilter(this);
    }

    /** Registers a verifier for the credentials of identity providers. */
    public void add(Verifier verifier) {
        authenticator.add(verifier);
    }

    /** Registers a listener for denials. */
    public void add(DenialListener observer) {
        observers.add(observer);
    }

    /** Sets the audit recorder. */
    public void record(AuditRecorder by) {
        recorder = by;
    }

    /** Audits an administrative action of a background job, which no client call records. */
    public void recordAdminAction(Caller job, String method, Message request, long revision) {
        AuditRecorder by = recorder;
        if (by != null) {
            by.done(job, MethodPermission.AuditCategory.ADMIN_ACTION, method, request, revision);
        }
    }

    /**
     * Audits a write that is not a gRPC call, if writes are recorded.
     *
     * @param failure why it failed; null if it succeeded
     * @param definite false if it may have taken effect despite the failure
     */
    public void recordWrite(
            Caller caller, String method, Message request, long revision, @Nullable String failure, boolean definite) {
        AuditRecorder by = recorder;
        if (by == null || !by.wants(MethodPermission.AuditCategory.WRITE)) {
            return;
        }
        if (failure == null) {
            by.done(caller, MethodPermission.AuditCategory.WRITE, method, request, revision);
        } else {
            by.failed(caller, MethodPermission.AuditCategory.WRITE, method, request, failure, definite);
        }
    }

    /** Audits that the content of a secret entry was read. The request names the entry and its version. */
    public void recordReveal(Caller caller, String method, Message request) {
        AuditRecorder by = recorder;
        if (by != null) {
            by.done(caller, MethodPermission.AuditCategory.REVEAL, method, request, 0);
        }
    }

    /**
     * Audits a login that was not a gRPC call.
     *
     * @param failure null if the password was right
     */
    public void recordLogin(Caller caller, String method, String user, @Nullable StoreException failure) {
        AuditRecorder by = recorder;
        if (by == null || !by.wants(MethodPermission.AuditCategory.LOGIN)) {
            return;
        }
        // A name that is not a user may be a password typed into the wrong field.
        Caller claimed = table().users().containsKey(user) ? caller.as(user, 0) : caller;
        Message request = LoginRequest.getDefaultInstance();
        if (failure == null) {
            by.done(claimed, MethodPermission.AuditCategory.LOGIN, method, request, 0);
        } else {
            by.failed(
                    claimed,
                    MethodPermission.AuditCategory.LOGIN,
                    method,
                    request,
                    String.valueOf(failure.getMessage()),
                    true);
        }
    }

    /** Audits an administrative action that failed in a way that leaves its outcome unknown. */
    public void recordUncertainAdminAction(Caller caller, String method, Message request, String reason) {
        AuditRecorder by = recorder;
        if (by != null) {
            by.failed(caller, MethodPermission.AuditCategory.ADMIN_ACTION, method, request, reason, false);
        }
    }

    /** The audit recorder for requests under a rule; null if they are not recorded. */
    @Nullable
    AuditRecorder recorder(MethodPermission<?> permission) {
        AuditRecorder by = recorder;
        return by != null && by.wants(permission.auditCategory()) ? by : null;
    }

    /** This member's current table of users and permissions. */
    public AccessTable table() {
        return access.get();
    }

    /**
     * The permissions that are enforced on a caller: all, unless the mode is {@code enforce}. Nothing is reported, so use this only
     * to repeat a check that the method's {@link MethodPermission} has made. Otherwise use {@link #filter} or {@link #require}.
     */
    public PermissionSet permissions(Caller caller) {
        AccessTable table = table();
        return table.mode() == AccessMode.ACCESS_MODE_ENFORCE ? granted(table, caller) : PermissionSet.ALL;
    }

    /** The permissions that a caller's roles grant, whatever the mode. */
    static PermissionSet granted(AccessTable table, Caller caller) {
        return table.permissions(caller);
    }

    /**
     * Checks a permission for data that the request does not name, and fails the call without it. In {@code observe} mode the
     * denial is only reported.
     */
    public void require(Caller caller, String method, RequiredPermission required) {
        AccessTable table = table();
        StoreException denial = denial(table, caller, required);
        if (denial != null) {
            deny(table, caller, method, denial);
        }
    }

    /**
     * A filter for one call or stream that leaves out the data which the caller may not read, instead of failing.
     *
     * @param method names the call in the audit log
     */
    public ReadFilter filter(Caller caller, String method) {
        return new ReadFilter(this, caller, method);
    }

    /**
     * The error for a request that a rule denies; null if the rule allows it, or if access control is off. A stream that
     * rejects such a request without closing must {@linkplain #reportDenial report} the denial itself.
     */
    public <Q> @Nullable StoreException denial(Caller caller, MethodPermission<Q> permission, Q request) {
        AccessTable table = table();
        try {
            if (table.mode() != AccessMode.ACCESS_MODE_OFF) {
                check(permission, granted(table, caller), caller, request);
            }
            return null;
        } catch (StoreException e) {
            if (!AuthorizedCall.isDenial(e)) {
                throw e;
            }
            return e;
        }
    }

    /** The error for a missing permission; null if the caller has the permission, or if access control is off. */
    static @Nullable StoreException denial(AccessTable table, Caller caller, RequiredPermission required) {
        if (table.mode() == AccessMode.ACCESS_MODE_OFF) {
            return null;
        }
        try {
            granted(table, caller).require(required);
            return null;
        } catch (StoreException e) {
            return e;
        }
    }

    /**
     * The last step of every failed check. In {@code enforce} mode it throws the denial, which is reported when it
     * closes the call. In {@code observe} mode it reports the denial and returns.
     */
    void deny(AccessTable table, Caller caller, String method, StoreException denial) {
        if (table.mode() == AccessMode.ACCESS_MODE_ENFORCE) {
            throw denial;
        }
        if (table.mode() == AccessMode.ACCESS_MODE_OBSERVE) {
            reportDenial(caller, method, denial, false);
        }
    }

    /**
     * Counts and audits a denial. A denial that closes a gRPC call is reported automatically.
     *
     * @param enforced false if the request was served because the mode is {@code observe}
     */
    public void reportDenial(Caller caller, String method, StoreException reason, boolean enforced) {
        observers.forEach(observer -> observer.denied(caller, method, reason, enforced));
    }

    /**
     * Completes when this member has applied every change of users and permissions that was acknowledged before this
     * call.
     */
    public CompletableFuture<?> catchUp() {
        return catchUp.get();
    }

    /**
     * Authenticates a call.
     *
     * @param certificate the encoded {@link ClientCertificate}; null without one
     * @param from the caller before authentication, for reporting an invalid credential in {@code observe} mode
     * @throws StoreException {@code UNAUTHENTICATED} if access control is enforced and the credential is not valid
     */
    Identity authenticate(Metadata headers, @Nullable String certificate, Caller from, String method) {
        String token = token(headers);
        if (token == null && certificate == null) {
            return Identity.ANONYMOUS;
        }
        try {
            Identity identity = token == null
                    ? authenticator.certificate(ClientCertificate.decode(String.valueOf(certificate)))
                    : authenticator.token(token);
            if (identity.principal().equals(DNS_USER)) {
                throw new StoreException(
                        ErrorCode.UNAUTHENTICATED,
                        "the user " + DNS_USER + " is only for DNS queries (expected: another user)");
            }
            return identity;
        } catch (StoreException e) {
            deny(table(), from, method, e);
            return Identity.ANONYMOUS;
        }
    }

    /** The ports of this member that other machines can reach. */
    public NetworkExposure exposure() {
        return exposure;
    }

    /** Whether access control is off. */
    public boolean isAccessControlOff() {
        return table().mode() == AccessMode.ACCESS_MODE_OFF;
    }

    /** Whether the credential of a caller that {@link #authorize} returned is still valid. */
    public boolean isValid(Caller caller) {
        return isValid(new CallerResolver.Authenticated(caller, caller.claims().expiresAtMs()));
    }

    /** Whether the caller's credential is still valid. */
    boolean isValid(CallerResolver.Authenticated authenticated) {
        Caller caller = authenticated.caller();
        if (authenticated.expiresAtMs() != 0 && authenticated.expiresAtMs() <= clockMs.getAsLong()) {
            return false;
        }
        return caller.credential() == 0
                || table().credentials().isValid(caller.credential(), caller.principal(), clockMs.getAsLong());
    }

    /** Fails, in any mode, if the caller lacks a permission that the rule requires, or if the rule checks none. */
    static <Q> void check(MethodPermission<Q> permission, PermissionSet granted, Caller caller, Q request) {
        PermissionSet permissions = granted.forOneRequest();
        permission.check().check(permissions, caller, request);
        permissions.failUnlessChecked();
    }

    /**
     * Authenticates and authorizes a request that is not a gRPC call, and completes with its caller.
     *
     * @param headers the headers that carry the credential
     * @param certificate the encoded {@link ClientCertificate}; null without one
     * @param from the caller before authentication
     * @param what the name of the operation, for reports of denials
     */
    public CompletableFuture<Caller> authorize(
            Metadata headers, @Nullable String certificate, Caller from, String what, RequiredPermission required) {
        return authorize(headers, certificate, from, what, (permissions, caller) -> permissions.require(required));
    }

    /**
     * Like the other overload, with an arbitrary check of the caller's permissions. The check throws to deny the
     * request.
     */
    public CompletableFuture<Caller> authorize(
            Metadata headers,
            @Nullable String certificate,
            Caller from,
            String what,
            BiConsumer<PermissionSet, Caller> check) {
        AtomicReference<Caller> known = new AtomicReference<>(from);
        Supplier<Caller> admitted = () -> {
            Identity identity = authenticate(headers, certificate, from, what);
            Caller caller = identity.of(from);
            known.set(caller);
            AccessTable table = table();
            if (table.mode() != AccessMode.ACCESS_MODE_OFF) {
                try {
                    check.accept(granted(table, caller), caller);
                } catch (StoreException e) {
                    deny(table, caller, what, e);
                }
            }
            return caller;
        };
        try {
            return CompletableFuture.completedFuture(admitted.get());
        } catch (StoreException e) {
            return catchUp().thenApply(done -> {
                try {
                    return admitted.get();
                } catch (StoreException denied) {
                    reportDenial(Objects.requireNonNull(known.get()), what, denied, true);
                    throw denied;
                }
            });
        }
    }

    /** The token that a call presents, not yet validated; null if there is none. */
    public static @Nullable String token(Metadata headers) {
        String bearer = headers.get(AUTHORIZATION);
        if (bearer == null) {
            return headers.get(TOKEN);
        }
        return bearer.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? bearer.substring(BEARER.length()).strip()
                : bearer.strip();
    }

    /** The SHA-256 hash under which a token is stored. */
    public static ByteString hash(String token) {
        byte[] text = token.getBytes(java.nio.charset.StandardCharsets.UTF_8);
        return ByteString.copyFrom(Sha256.newDigest().digest(text));
    }
}
