package dev.store.server.keys.setup;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.records.OptimisticRetry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** Commits a plan, with one transaction for each namespace. */
final class SetupWriter {
    /** An attempt is repeated if a record was rewritten without a change of its item, as by a failover or a new password. */
    private static final int ATTEMPTS = 20;

    private final ServerContext context;
    private final SetupParts parts;
    private final Caller caller;
    private final SetupPlan plan;

    SetupWriter(ServerContext context, SetupParts parts, Caller caller, SetupPlan plan) {
        this.context = context;
        this.parts = parts;
        this.caller = caller.with(null);
        this.plan = plan;
    }

    /** Checks the whole plan before it writes anything, and completes with the last revision. */
    CompletableFuture<Long> run() {
        CompletableFuture<Long> done = read(stored -> {
            plan.check(stored, caller, context.authorizer().table());
            return stored.view().revision();
        });
        List<String> steps = plan.steps();
        for (int i = 0; i < steps.size(); i++) {
            List<String> earlier = steps.subList(0, i);
            Caller step = caller.in(steps.get(i));
            done = done.thenCompose(_ -> commit(step)
                    .exceptionallyCompose(failure -> CompletableFuture.failedFuture(after(earlier, failure))));
        }
        return done;
    }

    private CompletableFuture<Long> commit(Caller step) {
        return OptimisticRetry.run(
                ATTEMPTS,
                _ -> attempt(step),
                () -> new StoreException(
                        ErrorCode.OVERLOADED, "too many concurrent changes to the items of the plan; try again"));
    }

    private CompletableFuture<Optional<Long>> attempt(Caller step) {
        record Drafted(SetupDraft draft, long revision) {}
        return read(stored -> new Drafted(
                        new SetupDraft(stored, plan, step), stored.view().revision()))
                .thenCompose(drafted -> drafted.draft().isEmpty()
                        ? CompletableFuture.completedFuture(Optional.of(drafted.revision()))
                        : context.records()
                                .commitAndAwaitViews(drafted.draft().command().build())
                                .thenApply(result -> Optional.of(result.getRevision())
                                        .filter(_ -> result.getTxn().getSucceeded())));
    }

    private <T> CompletableFuture<T> read(Function<StoredSetup, T> work) {
        return context.reads()
                .compute(caller, ReadOptions.getDefaultInstance(), view -> work.apply(new StoredSetup(view, parts)));
    }

    private static Throwable after(List<String> changed, Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (changed.isEmpty() || !(cause instanceof StoreException error)) {
            return failure;
        }
        String namespaces = changed.size() == 1
                ? "namespace " + changed.getFirst()
                : "the " + changed.size() + " namespaces up to " + changed.getLast();
        return new StoreException(
                error.code(),
                error.getMessage() + "; the rules and policies of " + namespaces + " have been changed already",
                error.details(),
                error);
    }
}
