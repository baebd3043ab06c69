package dev.store.server.core.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.Demand;
import dev.store.raft.access.Rights;
import io.grpc.Metadata;
import io.grpc.ServerTransportFilter;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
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
 * Authenticates and authorizes every client request, on every interface. Writes are checked again at apply. The modes {@code observe}
 * and {@code enforce} run the same checks and differ only in {@link #deny}.
 */
public final class Gate {
    /** A member that lags may not know yet of a user or a right that another one has told of already. */
    private static final Duration CATCH_UP = Duration.ofSeconds(1);

    /** Carries {@code Bearer TOKEN}. */
    public static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** Where etcd's clients put it. */
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    private static final String BEARER = "Bearer ";

    private final Supplier<AccessTable> access;
    private final Supplier<CompletableFuture<?>> catchUp;
    private final LongSupplier clockMs;
    private final Authenticator authenticator;
    private final List<Observer> observers = new CopyOnWriteArrayList<>();
    private volatile @Nullable Recorder recorder;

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

    /** Is told of calls that were refused, or would have been. */
    @FunctionalInterface
    public interface Observer {
        /**
         * Somebody may not do something.
         *
         * @param enforced whether the call was refused
         */
        void refused(Caller caller, String method, StoreException reason, boolean enforced);
    }

    /** Writes down what was done. */
    public interface Recorder {
        /** Whether anything is written of such requests. */
        boolean wants(Rule.Noted noted);

        /**
         * A request was served.
         *
         * @param revision that the answer names; 0 if it names none
         */
        void done(Caller caller, Rule.Noted noted, String method, Message request, long revision);

        /**
         * A request failed for another reason than a missing permission.
         *
         * @param definite false if the request may have taken effect nevertheless
         */
        void failed(Caller caller, Rule.Noted noted, String method, Message request, String reason, boolean definite);
    }

    Gate(Supplier<AccessTable> access, Supplier<CompletableFuture<?>> catchUp, LongSupplier clockMs) {
        this.access = access;
        this.catchUp = catchUp;
        this.clockMs = clockMs;
        this.authenticator = new Authenticator(access, clockMs);
    }

    /** The gate of a member. */
    public static Gate of(Replica replica) {
        AccessTable nobody = AccessTable.empty();
        return new Gate(
                () -> {
                    try {
                        return replica.access();
                    } catch (StoreException e) {
                        // A member that is just being added has nothing to show, and tells only of itself.
                        return nobody;
                    }
                },
                () -> replica.fresh(ReadOptions.getDefaultInstance(), CATCH_UP),
                System::currentTimeMillis);
    }

    /** A gate that stands open, where there is nobody to know. */
    public static Gate open() {
        AccessTable nobody = AccessTable.empty();
        return new Gate(() -> nobody, () -> CompletableFuture.completedFuture(null), System::currentTimeMillis);
    }

    /** Makes this the authorizer of all calls of a gRPC server. A server without this filter denies every call. */
    public ServerTransportFilter transportFilter() {
        return new Callers.Addresses(this);
    }

    /** Has tokens of others known. */
    public void add(Verifier verifier) {
        authenticator.add(verifier);
    }

    /** Has somebody told of refusals. */
    public void add(Observer observer) {
        observers.add(observer);
    }

    /** Has somebody write down what is done. */
    public void record(Recorder by) {
        recorder = by;
    }

    /** Audits an administrative act of a member's job, which no client call records. */
    public void recordAct(Caller job, String method, Message request, long revision) {
        Recorder by = recorder;
        if (by != null) {
            by.done(job, Rule.Noted.AS_ACT, method, request, revision);
        }
    }

    /** Who writes down requests under a rule; null if nobody does. */
    @Nullable
    Recorder recorder(Rule<?> rule) {
        Recorder by = recorder;
        return by != null && by.wants(rule.noted()) ? by : null;
    }

    /** Users and rights as this member knows them. */
    public AccessTable table() {
        return access.get();
    }

    /**
     * The permissions that are enforced on a caller: all, unless the mode is {@code enforce}. Nothing is reported, so use this only
     * to repeat a check that the method's {@link Rule} has made. Otherwise use {@link #filter} or {@link #require}.
     */
    public Rights rights(Caller caller) {
        AccessTable table = table();
        return table.mode() == AccessMode.ACCESS_MODE_ENFORCE ? granted(table, caller) : Rights.ALL;
    }

    /** The permissions that a caller's roles grant, whatever the mode. */
    static Rights granted(AccessTable table, Caller caller) {
        return table.rights(caller);
    }

    /**
     * Checks a permission for data that the request does not name, and fails the call without it. In {@code observe} mode the
     * denial is only reported.
     */
    public void require(Caller caller, String method, Demand demand) {
        AccessTable table = table();
        StoreException denial = denial(table, caller, demand);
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

    /** Why a caller lacks a permission; null if the caller has it, or if access control is off. */
    static @Nullable StoreException denial(AccessTable table, Caller caller, Demand demand) {
        if (table.mode() == AccessMode.ACCESS_MODE_OFF) {
            return null;
        }
        try {
            granted(table, caller).demand(demand);
            return null;
        } catch (StoreException e) {
            return e;
        }
    }

    /**
     * The last step of every failed check. In {@code enforce} mode it throws the denial, which is reported when it ends the call.
     * In {@code observe} mode it reports the denial and returns.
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
     * Counts and audits a denial. A denial that ends a gRPC call is reported automatically.
     *
     * @param enforced false if the request was served because the mode is {@code observe}
     */
    public void reportDenial(Caller caller, String method, StoreException reason, boolean enforced) {
        observers.forEach(observer -> observer.refused(caller, method, reason, enforced));
    }

    /** Completes when this member knows of all users and rights that anybody was told of before. */
    CompletableFuture<?> catchUp() {
        return catchUp.get();
    }

    /**
     * Who makes a call.
     *
     * @param certificate the encoded {@link ClientCertificate}; null without one
     * @param from the caller before authentication, for reporting an invalid credential in {@code observe} mode
     * @throws StoreException {@code UNAUTHENTICATED} if access control is enforced and the credential is not valid
     */
    Identity identify(Metadata headers, @Nullable String certificate, Caller from, String method) {
        String token = token(headers);
        if (token == null && certificate == null) {
            return Identity.ANONYMOUS;
        }
        try {
            return token == null
                    ? authenticator.certificate(ClientCertificate.decode(String.valueOf(certificate)))
                    : authenticator.token(token);
        } catch (StoreException e) {
            deny(table(), from, method, e);
            return Identity.ANONYMOUS;
        }
    }

    /** Whether nobody is held against any right. */
    boolean isOpen() {
        return table().mode() == AccessMode.ACCESS_MODE_OFF;
    }

    /** Whether what somebody proved itself with is still good. */
    boolean isValid(Callers.Proven proven) {
        Caller caller = proven.caller();
        if (proven.expiresAtMs() != 0 && proven.expiresAtMs() <= clockMs.getAsLong()) {
            return false;
        }
        return caller.credential() == 0
                || table().credentials().isValid(caller.credential(), caller.principal(), clockMs.getAsLong());
    }

    /** Fails, in any mode, if the caller lacks a permission that the rule demands, or if the rule demands none. */
    static <Q> void check(Rule<Q> rule, Rights granted, Caller caller, Q request) {
        Rights rights = granted.forOneRequest();
        rule.check().check(rights, caller, request);
        rights.failUnlessChecked();
    }

    /**
     * Completes with who asks for something that is no call of a gRPC service, if he may do it.
     *
     * @param headers say who it is
     * @param certificate the encoded {@link ClientCertificate}; null without one
     * @param from makes the caller of who that is
     * @param what names it, for who is told of refusals
     */
    public CompletableFuture<Caller> admit(
            Metadata headers, @Nullable String certificate, Caller from, String what, Demand demand) {
        return admit(headers, certificate, from, what, (rights, caller) -> rights.demand(demand));
    }

    /** The same with any check of the caller's permissions, which throws the denial. */
    public CompletableFuture<Caller> admit(
            Metadata headers,
            @Nullable String certificate,
            Caller from,
            String what,
            BiConsumer<Rights, Caller> check) {
        AtomicReference<Caller> known = new AtomicReference<>(from);
        Supplier<Caller> admitted = () -> {
            Identity identity = identify(headers, certificate, from, what);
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
                } catch (StoreException refusal) {
                    reportDenial(Objects.requireNonNull(known.get()), what, refusal, true);
                    throw refusal;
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

    /** The hash by which a token is known. */
    public static ByteString hash(String token) {
        try {
            byte[] text = token.getBytes(java.nio.charset.StandardCharsets.UTF_8);
            return ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(text));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("each JDK has SHA-256", e);
        }
    }
}
