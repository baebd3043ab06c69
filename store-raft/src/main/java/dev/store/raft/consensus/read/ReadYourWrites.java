package dev.store.raft.consensus.read;

import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Has a change answered once this member shows it, also where another one leads and was first: who writes at a member, and
 * then reads or watches there without asking the leader, is to find his own change.
 *
 * <p>A member that is further behind than a moment answers before: the change was made, and more must not be waited for.
 */
public final class ReadYourWrites {
    static final Duration PATIENCE = Duration.ofSeconds(1);

    private final BooleanSupplier leads;
    private final AppliedIndex applied;
    private final Function<Duration, CompletableFuture<Void>> fresh;

    /**
     * @param leads whether this member leads: then it has applied whatever was answered
     * @param fresh completes when this member shows everything that was acknowledged before the call
     */
    public ReadYourWrites(
            BooleanSupplier leads, AppliedIndex applied, Function<Duration, CompletableFuture<Void>> fresh) {
        this.leads = leads;
        this.applied = applied;
        this.fresh = fresh;
    }

    /** Completes with the result as soon as it is to be answered; never fails. */
    public CompletableFuture<CommandResult> await(Command command, CommandResult result) {
        if (result.hasFailure() || leads.getAsBoolean()) {
            return CompletableFuture.completedFuture(result);
        }
        CompletableFuture<Void> shown =
                switch (command.getKindCase()) {
                    // These change no revision by which they could be recognised.
                    case GRANT_LEASE, REVOKE_LEASE -> fresh.apply(PATIENCE);
                    default -> applied.awaitWrite(result.getRevision(), PATIENCE);
                };
        return shown.handle((done, late) -> result);
    }
}
