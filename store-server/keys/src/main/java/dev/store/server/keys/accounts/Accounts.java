package dev.store.server.keys.accounts;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.TxnResult;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.records.OptimisticRetry;
import dev.store.server.kernel.records.Records;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads and writes the records of users, roles, tokens and logins. Each node has one instance. */
public final class Accounts {
    /** The limit on attempts. Conflicts are rare, because only writes to the same user or role conflict. */
    private static final int ATTEMPTS = 20;

    private final Reads reads;
    private final Records records;
    private final Passwords passwords = new Passwords();
    private final Logins logins;
    private final SharedLogins sharedLogins;
    private final LoginRenewal renewal;
    private volatile Supplier<CompletableFuture<?>> enforcementCheck = () -> CompletableFuture.completedFuture(null);

    public Accounts(Replica replica, Reads reads, Records records) {
        this.reads = reads;
        this.records = records;
        this.logins = new Logins(this, replica);
        this.sharedLogins = new SharedLogins(logins, replica, System::currentTimeMillis);
        this.renewal = new LoginRenewal(this, replica, System::currentTimeMillis);
    }

    /** Sets the check of {@link #requireEnforceable}. Call it before the node serves requests. */
    public void checkBeforeEnforcing(Supplier<CompletableFuture<?>> check) {
        enforcementCheck = check;
    }

    /** Fails if data that was stored without access control would get around it, once it is enforced. */
    public CompletableFuture<?> requireEnforceable() {
        return enforcementCheck.get();
    }

    /** Checks passwords. */
    public Passwords passwords() {
        return passwords;
    }

    /** Exchanges passwords for tokens. */
    public Logins logins() {
        return logins;
    }

    /** Exchanges the passwords of adapters' clients for tokens. */
    public SharedLogins sharedLogins() {
        return sharedLogins;
    }

    /** Keeps those tokens valid while they are in use. */
    public LoginRenewal renewal() {
        return renewal;
    }

    /** Runs a linearizable read of users, roles and tokens. */
    public <T> CompletableFuture<T> read(Function<AccountView, T> read) {
        return reads.large(ReadOptions.getDefaultInstance(), view -> read.apply(new AccountView(view)));
    }

    /**
     * Runs a write with the caller's permissions, and plans it again after a conflict (optimistic concurrency).
     *
     * @param plan adds the writes to the draft, or throws; may be called several times
     */
    public CompletableFuture<AccountChangeResult> change(Caller caller, Consumer<AccountDraft> plan) {
        ContextPropagator propagator = new ContextPropagator();
        return OptimisticRetry.run(
                1 + ATTEMPTS,
                propagator.wrap((Integer number) -> attempt(caller, plan))::apply,
                () -> new StoreException(
                        ErrorCode.OVERLOADED,
                        "too many concurrent changes to the same user, role or token; try again"));
    }

    private CompletableFuture<Optional<AccountChangeResult>> attempt(Caller caller, Consumer<AccountDraft> plan) {
        ContextPropagator propagator = new ContextPropagator();
        return reads.large(ReadOptions.getDefaultInstance(), view -> {
                    AccountDraft draft = new AccountDraft(view, caller);
                    plan.accept(draft);
                    return new Planned(draft.command(), draft.hasChanges() ? null : unchanged(draft));
                })
                .thenCompose(propagator.wrap(planned -> planned.known == null
                        ? records.commit(planned.command)
                        : CompletableFuture.completedFuture(planned.known)))
                .thenApply(result -> result.getTxn().getSucceeded()
                        ? Optional.of(new AccountChangeResult(result.getRevision(), shown(result.getTxn())))
                        : Optional.empty());
    }

    /**
     * The command that a draft produces.
     *
     * @param known the result, if there is nothing to change and no command is needed
     */
    private record Planned(Command command, @Nullable CommandResult known) {}

    /** The result that a command without changes would have had. */
    private static CommandResult unchanged(AccountDraft draft) {
        CommandResult.Builder result = CommandResult.newBuilder().setRevision(draft.revision());
        TxnResult.Builder txn = result.getTxnBuilder().setSucceeded(true);
        ByteString key = draft.resultKey();
        KeyRecord found = key == null ? null : draft.find(key);
        if (key != null && found != null) {
            txn.addResultsBuilder().getRangeBuilder().addEntries(found.toKeyValue(key, true));
        }
        return result.build();
    }

    private static @Nullable KeyValue shown(TxnResult txn) {
        if (txn.getResultsCount() == 0) {
            return null;
        }
        List<KeyValue> entries =
                txn.getResults(txn.getResultsCount() - 1).getRange().getEntriesList();
        return entries.isEmpty() ? null : entries.get(0);
    }
}
