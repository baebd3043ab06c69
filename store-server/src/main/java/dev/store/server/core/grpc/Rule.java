package dev.store.server.core.grpc;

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
 * The permissions that the requests of a method need. Every method of every interface has a rule. A request for which
 * the rule checks no permission is denied, so a public method must be declared as public: {@link #open}, {@link #login}
 * or {@link PermissionSet#requireNothing}.
 *
 * @param check fails with {@code PERMISSION_DENIED} if the caller lacks a permission that the request needs
 * @param shows whether a request is read-only and returns stored data; its response is withheld if the caller has lost
 *     the permission in the meantime
 * @param apart whether the service rejects a denied request inside the stream, which stays open; otherwise a denial
 *     closes the call
 * @param noted the audit category
 * @param proves whether this is a login call; a credential that is sent with it may have expired long ago, and is
 *     ignored
 * @param <Q> the request type
 */
public record Rule<Q>(Check<? super Q> check, Predicate<? super Q> shows, boolean apart, Noted noted, boolean proves) {
    private static final Check<Object> PUBLIC = (rights, caller, request) -> rights.requireNothing();

    /** How successful requests are recorded in the audit log. */
    public enum Noted {
        /** Not recorded, because they change nothing that other callers can see. */
        NEVER,
        /** Writes of stored data. */
        AS_CHANGE,
        /** Administrative actions, which change permissions or how the cluster is run. */
        AS_ACT,
        /** Logins, which exchange a password for a token. */
        AS_LOGIN,
        /** Logouts, which revoke the caller's own token. */
        AS_LOGOUT
    }

    /** Creates the rule of a method that writes or, depending on the request, only reads. */
    public Rule(Check<? super Q> check, Predicate<? super Q> shows, boolean apart) {
        this(check, shows, apart, Noted.AS_CHANGE);
    }

    private Rule(Check<? super Q> check, Predicate<? super Q> shows, boolean apart, Noted noted) {
        this(check, shows, apart, noted, false);
    }

    /** Checks a request against the caller's permissions. */
    @FunctionalInterface
    public interface Check<Q> {
        void check(PermissionSet rights, Caller caller, Q request);
    }

    /** Whether the method deliberately needs no permission. */
    boolean isPublic() {
        return check.equals(PUBLIC);
    }

    /** The rule of a public method. */
    public static <Q> Rule<Q> open() {
        return new Rule<>(PUBLIC, request -> false, false, Noted.NEVER);
    }

    /** The rule of a login method. */
    public static <Q> Rule<Q> login() {
        return new Rule<>(PUBLIC, request -> false, false, Noted.AS_LOGIN, true);
    }

    /** The rule of a logout method. */
    public static <Q> Rule<Q> logout() {
        return new Rule<>(PUBLIC, request -> false, false, Noted.AS_LOGOUT);
    }

    /** The rule of a method that any caller with at least one permission may call. */
    public static <Q> Rule<Q> known() {
        return shows((rights, caller, request) -> rights.requireAny());
    }

    /** The rule of a method that reads stored data. */
    public static <Q> Rule<Q> shows(Check<? super Q> check) {
        return new Rule<>(check, request -> true, false, Noted.NEVER);
    }

    /**
     * The rule of a method that writes. The write is authorized again at apply; this check only keeps denied writes out
     * of the log.
     */
    public static <Q> Rule<Q> changes(Check<? super Q> check) {
        return new Rule<>(check, request -> false, false);
    }

    /** The rule of a method that changes leases. The keys that are deleted with a lease are checked at apply. */
    public static <Q> Rule<Q> leases() {
        return changes((rights, caller, request) -> rights.requireLeaseWrite(caller.namespace()));
    }

    /** The rule of a method that reads leases. */
    public static <Q> Rule<Q> leasesShown() {
        return shows((rights, caller, request) -> rights.requireLeaseRead(caller.namespace()));
    }

    /** The rule of a method that needs a cluster-wide permission, on the cluster or on access control. */
    public static <Q> Rule<Q> of(AccessKind kind, AccessAction action) {
        RequiredPermission demand = RequiredPermission.of(kind, action);
        return new Rule<>(
                (rights, caller, request) -> rights.require(demand),
                request -> action == AccessAction.ACCESS_ACTION_READ,
                false,
                action == AccessAction.ACCESS_ACTION_READ ? Noted.NEVER : Noted.AS_ACT);
    }

    /** The rule of a method that reads a range of names. */
    public static <Q> Rule<Q> read(AccessKind kind, Function<? super Q, NameRange> names) {
        return shows((rights, caller, request) ->
                rights.require(RequiredPermission.read(kind, caller.namespace(), names.apply(request))));
    }

    /** The rule of a method that writes a range of names. */
    public static <Q> Rule<Q> write(AccessKind kind, Function<? super Q, NameRange> names) {
        return writeEach(kind, request -> List.of(names.apply(request)));
    }

    /**
     * The rule of a method that writes several names. Any caller with a permission may send an empty list, which the
     * service then rejects as invalid.
     */
    public static <Q> Rule<Q> writeEach(AccessKind kind, Function<? super Q, List<NameRange>> names) {
        return changes((rights, caller, request) -> {
            List<NameRange> written = names.apply(request);
            if (written.isEmpty()) {
                rights.requireAny();
            }
            written.forEach(name -> rights.require(RequiredPermission.write(kind, caller.namespace(), name)));
        });
    }

    /** The rule of a method that needs the {@code manage} permission on a range of names. */
    public static <Q> Rule<Q> manage(AccessKind kind, Function<? super Q, NameRange> names) {
        Rule<Q> rule = changes((rights, caller, request) ->
                rights.require(RequiredPermission.manage(kind, caller.namespace(), names.apply(request))));
        return rule.act();
    }

    /** Returns this rule for a method whose responses contain stored data, whichever permission it requires. */
    public Rule<Q> shown() {
        return new Rule<>(check, request -> true, apart, noted, proves);
    }

    /** Returns this rule with requests audited as administrative actions, whichever permission they require. */
    public Rule<Q> act() {
        return new Rule<>(check, shows, apart, Noted.AS_ACT, proves);
    }

    /**
     * Returns this rule for a stream whose service rejects denied requests individually, without closing the stream.
     */
    public Rule<Q> each() {
        return new Rule<>(check, shows, true, noted, proves);
    }
}
