package dev.store.server.kernel.auth;

import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The authorization rule of one method: the permissions that its requests need. Every method of every API has such a
 * rule. A request for which the rule checks no permission is denied, so a public method must be declared as public:
 * {@link #open}, {@link #login} or {@link PermissionSet#requireNothing}.
 *
 * @param check fails with {@code PERMISSION_DENIED} if the caller lacks a permission that the request needs
 * @param reads whether a request is read-only and returns stored data; its response is withheld if the caller has lost
 *     the permission in the meantime
 * @param deniesPerRequest whether the service rejects a denied request inside the stream, which stays open; otherwise a
 *     denial closes the call
 * @param auditCategory the audit category
 * @param isLogin whether this is a login call; a credential that is sent with it may have expired long ago, and is
 *     ignored
 * @param <Q> the request type
 */
public record MethodPermission<Q>(
        Check<? super Q> check,
        Predicate<? super Q> reads,
        boolean deniesPerRequest,
        AuditCategory auditCategory,
        boolean isLogin) {
    private static final Check<Object> PUBLIC = (permissions, caller, request) -> permissions.requireNothing();

    /** How successful requests are recorded in the audit log. */
    public enum AuditCategory {
        /** Not recorded, because they change nothing that other callers can see. */
        NEVER,
        /** Writes of stored data. */
        WRITE,
        /** Administrative actions, which change permissions or how the cluster is run. */
        ADMIN_ACTION,
        /** Logins, which exchange a password for a token. */
        LOGIN,
        /** Logouts, which revoke the caller's own token. */
        LOGOUT,
        /** Reads of a secret entry's content. */
        REVEAL
    }

    /** Creates the rule of a method that writes or, depending on the request, only reads. */
    public MethodPermission(Check<? super Q> check, Predicate<? super Q> reads, boolean deniesPerRequest) {
        this(check, reads, deniesPerRequest, AuditCategory.WRITE);
    }

    private MethodPermission(
            Check<? super Q> check, Predicate<? super Q> reads, boolean deniesPerRequest, AuditCategory auditCategory) {
        this(check, reads, deniesPerRequest, auditCategory, false);
    }

    /** Checks a request against the caller's permissions. */
    @FunctionalInterface
    public interface Check<Q> {
        void check(PermissionSet permissions, Caller caller, Q request);
    }

    /** Whether the method deliberately needs no permission. */
    boolean isPublic() {
        return check.equals(PUBLIC);
    }

    /** The rule of a public method. */
    public static <Q> MethodPermission<Q> open() {
        return new MethodPermission<>(PUBLIC, request -> false, false, AuditCategory.NEVER);
    }

    /** The rule of a login method. */
    public static <Q> MethodPermission<Q> login() {
        return new MethodPermission<>(PUBLIC, request -> false, false, AuditCategory.LOGIN, true);
    }

    /** The rule of a method that prepares or maintains a login at an identity provider. It is not audited. */
    public static <Q> MethodPermission<Q> loginStep() {
        return new MethodPermission<>(PUBLIC, request -> false, false, AuditCategory.NEVER, true);
    }

    /** The rule of a logout method. */
    public static <Q> MethodPermission<Q> logout() {
        return new MethodPermission<>(PUBLIC, request -> false, false, AuditCategory.LOGOUT);
    }

    /** The rule of a method that any caller with at least one permission may call. */
    public static <Q> MethodPermission<Q> anyPermission() {
        return reads((permissions, caller, request) -> permissions.requireAny());
    }

    /** The rule of a method that reads stored data. */
    public static <Q> MethodPermission<Q> reads(Check<? super Q> check) {
        return new MethodPermission<>(check, request -> true, false, AuditCategory.NEVER);
    }

    /**
     * The rule of a method that writes. The write is authorized again at apply; this check only keeps denied writes out
     * of the log.
     */
    public static <Q> MethodPermission<Q> writes(Check<? super Q> check) {
        return new MethodPermission<>(check, request -> false, false);
    }

    /** The rule of a method that changes leases. The keys that are deleted with a lease are checked at apply. */
    public static <Q> MethodPermission<Q> writeLeases() {
        return writes((permissions, caller, request) -> permissions.requireLeaseWrite(caller.namespace()));
    }

    /** The rule of a method that reads leases. */
    public static <Q> MethodPermission<Q> readLeases() {
        return reads((permissions, caller, request) -> permissions.requireLeaseRead(caller.namespace()));
    }

    /** The rule of a method that needs a cluster-wide permission, on the cluster or on access control. */
    public static <Q> MethodPermission<Q> of(AccessKind kind, AccessAction action) {
        RequiredPermission required = RequiredPermission.of(kind, action);
        return new MethodPermission<>(
                (permissions, caller, request) -> permissions.require(required),
                request -> action == AccessAction.ACCESS_ACTION_READ,
                false,
                action == AccessAction.ACCESS_ACTION_READ ? AuditCategory.NEVER : AuditCategory.ADMIN_ACTION);
    }

    /** The rule of a method that reads a range of names. */
    public static <Q> MethodPermission<Q> read(AccessKind kind, Function<? super Q, NameRange> names) {
        return reads((permissions, caller, request) ->
                permissions.require(RequiredPermission.read(kind, caller.namespace(), names.apply(request))));
    }

    /**
     * Like {@link #read}, but a request can ask the service to leave out the names that the caller may not read. It must ask,
     * so that a program that exports, compares or prunes never takes a part of a list for the whole.
     */
    public static <Q> MethodPermission<Q> readOrFilter(
            AccessKind kind, Predicate<? super Q> filters, Function<? super Q, NameRange> names) {
        return reads((permissions, caller, request) -> {
            RequiredPermission whole = RequiredPermission.read(kind, caller.namespace(), names.apply(request));
            if (filters.test(request) && permissions.allowsPart(whole)) {
                permissions.requireAny();
            } else {
                permissions.require(whole);
            }
        });
    }

    /** The rule of a method that writes a range of names. */
    public static <Q> MethodPermission<Q> write(AccessKind kind, Function<? super Q, NameRange> names) {
        return writeEach(kind, request -> List.of(names.apply(request)));
    }

    /**
     * The rule of a method that writes several names. Any caller with a permission may send an empty list, which the
     * service then rejects as invalid.
     */
    public static <Q> MethodPermission<Q> writeEach(AccessKind kind, Function<? super Q, List<NameRange>> names) {
        return writes((permissions, caller, request) -> {
            List<NameRange> written = names.apply(request);
            if (written.isEmpty()) {
                permissions.requireAny();
            }
            written.forEach(name -> permissions.require(RequiredPermission.write(kind, caller.namespace(), name)));
        });
    }

    /** The rule of a method that needs the {@code manage} permission on a range of names. */
    public static <Q> MethodPermission<Q> manage(AccessKind kind, Function<? super Q, NameRange> names) {
        MethodPermission<Q> permission = writes((permissions, caller, request) ->
                permissions.require(RequiredPermission.manage(kind, caller.namespace(), names.apply(request))));
        return permission.asAdminAction();
    }

    /** Returns this rule for a method whose responses contain stored data, whichever permission it requires. */
    public MethodPermission<Q> returningData() {
        return new MethodPermission<>(check, request -> true, deniesPerRequest, auditCategory, isLogin);
    }

    /** Returns this rule with requests audited as administrative actions, whichever permission they require. */
    public MethodPermission<Q> asAdminAction() {
        return new MethodPermission<>(check, reads, deniesPerRequest, AuditCategory.ADMIN_ACTION, isLogin);
    }

    /**
     * Returns this rule for a stream whose service rejects denied requests individually, without closing the stream.
     */
    public MethodPermission<Q> perRequest() {
        return new MethodPermission<>(check, reads, true, auditCategory, isLogin);
    }
}
