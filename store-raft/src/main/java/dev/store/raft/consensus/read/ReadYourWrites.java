package dev.store.raft.consensus.read;

import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Provides read-your-writes consistency on a follower, by delaying the response to a write until this member has
 * applied it. A client that writes through a member, and then reads or watches there without asking the leader, sees
 * its own write.
 *
 * <p>A member that lags by more than a second responds anyway, because the write is committed and the client must not
 * wait longer.
 */
public final class ReadYourWrites {
    static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final BooleanSupplier leads;
    private final AppliedIndex applied;
    private final Function<Duration, CompletableFuture<Void>> fresh;

    /**
     * @param leads whether this member is the leader, which has applied every acknowledged write
     * @param fresh completes when this member has applied every write that was acknowledged before the call
     */
    public ReadYourWrites(
            BooleanSupplier leads, AppliedIndex applied, Function<Duration, CompletableFuture<Void>> fresh) {
        this.leads = leads;
        this.applied = applied;
        this.fresh = fresh;
    }

    /** Completes with the result when the response may be sent. Never fails. */
    public CompletableFuture<CommandResult> await(Command command, CommandResult result) {
        if (result.hasFailure() || leads.getAsBoolean()) {
            return CompletableFuture.completedFuture(result);
        }
        CompletableFuture<Void> shown = switch (command.getKindCase()) {
            // These commands may not create a revision to wait for.
            case GRANT_LEASE, REVOKE_LEASE, IMPORT_BATCH -> fresh.apply(TIMEOUT);
            default -> applied.awaitWrite(result.getRevision(), TIMEOUT);
        };
        return shown.handle((done, late) -> result);
    }
}
