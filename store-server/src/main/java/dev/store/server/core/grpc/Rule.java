package dev.store.server.core.grpc;

import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.raft.Caller;
import dev.store.raft.access.Demand;
import dev.store.raft.access.NameSpan;
import dev.store.raft.access.Rights;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The permissions that the requests of a method need. Every method of every interface has a rule. A request for which the rule
 * demands nothing is denied, so a public method must say that it is public: {@link #open}, {@link #login} or {@link
 * Rights#demandNothing}.
 *
 * @param check fails with {@code PERMISSION_DENIED} if a request needs more rights than there are
 * @param shows whether the answer to a request shows what is stored, and changes nothing: it is held back if the caller has lost
 *     the right meanwhile
 * @param apart whether a refused request is told apart from the others of its stream, by who serves it; else the call ends
 * @param noted who is to know of what was done
 * @param proves whether the call is made to prove who somebody is: a proof that came with it may be long over, and does not count
 * @param <Q> requests
 */
public record Rule<Q>(Check<? super Q> check, Predicate<? super Q> shows, boolean apart, Noted noted, boolean proves) {
    private static final Check<Object> PUBLIC = (rights, caller, request) -> rights.demandNothing();

    /** What is written down of requests that were served. */
    public enum Noted {
        /** Nothing: they change nothing that others see. */
        NEVER,
        /** They change what is stored. */
        AS_CHANGE,
        /** They change who may do what, or how the cluster is run. */
        AS_ACT,
        /** They exchange a password for a token. */
        AS_LOGIN,
        /** They revoke the caller's own token. */
        AS_LOGOUT
    }

    /** For what changes something, or, by the request, only shows it. */
    public Rule(Check<? super Q> check, Predicate<? super Q> shows, boolean apart) {
        this(check, shows, apart, Noted.AS_CHANGE);
    }

    private Rule(Check<? super Q> check, Predicate<? super Q> shows, boolean apart, Noted noted) {
        this(check, shows, apart, noted, false);
    }

    /** Holds a request against the rights of who asks. */
    @FunctionalInterface
    public interface Check<Q> {
        void check(Rights rights, Caller caller, Q request);
    }

    /** Whether the method deliberately needs no permission. */
    boolean isPublic() {
        return check.equals(PUBLIC);
    }

    /** For a public method. */
    public static <Q> Rule<Q> open() {
        return new Rule<>(PUBLIC, request -> false, false, Noted.NEVER);
    }

    /** For logging in. */
    public static <Q> Rule<Q> login() {
        return new Rule<>(PUBLIC, request -> false, false, Noted.AS_LOGIN, true);
    }

    /** For logging out. */
    public static <Q> Rule<Q> logout() {
        return new Rule<>(PUBLIC, request -> false, false, Noted.AS_LOGOUT);
    }

    /** For what everybody may ask who has any right at all. */
    public static <Q> Rule<Q> known() {
        return shows((rights, caller, request) -> rights.demandAny());
    }

    /** For what shows something that is stored. */
    public static <Q> Rule<Q> shows(Check<? super Q> check) {
        return new Rule<>(check, request -> true, false, Noted.NEVER);
    }

    /** For what changes something. It is decided again when the change is applied; this only spares the log. */
    public static <Q> Rule<Q> changes(Check<? super Q> check) {
        return new Rule<>(check, request -> false, false);
    }

    /** For what changes leases: what ends with them is seen when it is applied. */
    public static <Q> Rule<Q> leases() {
        return changes((rights, caller, request) -> rights.demandLeases(caller.namespace()));
    }

    /** For what shows leases. */
    public static <Q> Rule<Q> leasesShown() {
        return shows((rights, caller, request) -> rights.demandLeasesShown(caller.namespace()));
    }

    /** For something of the cluster, or of access. */
    public static <Q> Rule<Q> of(AccessKind kind, AccessAction action) {
        Demand demand = Demand.of(kind, action);
        return new Rule<>(
                (rights, caller, request) -> rights.demand(demand),
                request -> action == AccessAction.ACCESS_ACTION_READ,
                false,
                action == AccessAction.ACCESS_ACTION_READ ? Noted.NEVER : Noted.AS_ACT);
    }

    /** For what shows names. */
    public static <Q> Rule<Q> read(AccessKind kind, Function<? super Q, NameSpan> names) {
        return shows((rights, caller, request) ->
                rights.demand(Demand.read(kind, caller.namespace(), names.apply(request))));
    }

    /** For what changes names. */
    public static <Q> Rule<Q> write(AccessKind kind, Function<? super Q, NameSpan> names) {
        return writeEach(kind, request -> List.of(names.apply(request)));
    }

    /** For a write of several names. Any known caller may send an empty list, which the service then rejects as invalid. */
    public static <Q> Rule<Q> writeEach(AccessKind kind, Function<? super Q, List<NameSpan>> names) {
        return changes((rights, caller, request) -> {
            List<NameSpan> written = names.apply(request);
            if (written.isEmpty()) {
                rights.demandAny();
            }
            written.forEach(name -> rights.demand(Demand.write(kind, caller.namespace(), name)));
        });
    }

    /** For what says how names are kept. */
    public static <Q> Rule<Q> manage(AccessKind kind, Function<? super Q, NameSpan> names) {
        Rule<Q> rule = changes((rights, caller, request) ->
                rights.demand(Demand.manage(kind, caller.namespace(), names.apply(request))));
        return rule.act();
    }

    /** The same where answers show what is stored, whatever the right is called. */
    public Rule<Q> shown() {
        return new Rule<>(check, request -> true, apart, noted, proves);
    }

    /** The same for what changes who may do what, whoever may ask for it. */
    public Rule<Q> act() {
        return new Rule<>(check, shows, apart, Noted.AS_ACT, proves);
    }

    /** The same for a stream whose requests are answered apart: who serves it refuses one of them by itself. */
    public Rule<Q> each() {
        return new Rule<>(check, shows, true, noted, proves);
    }
}
