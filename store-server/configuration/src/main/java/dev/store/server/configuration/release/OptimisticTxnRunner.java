package dev.store.server.configuration.release;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.server.configuration.model.LocalRead;
import dev.store.server.kernel.records.OptimisticRetry;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.Records;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a read-modify-write with optimistic concurrency: it plans a transaction that is conditional on what was read,
 * proposes it, and plans again after a conflict. All attempts share one operation id, so at most one takes effect.
 *
 * <p>The first plan uses this member's in-memory view, which may be stale. The view is refreshed only if that plan
 * fails or changes nothing, so the usual write needs no extra round trip.
 *
 */
public final class OptimisticTxnRunner {
    private static final int MAX_ATTEMPTS = 100;
    /** Backoff starts with this attempt. Without it, a member far from the leader would lose every race. */
    private static final int FIRST_PAUSE = 4;

    private static final int LONGEST_PAUSE_MILLIS = 60;

    /**
     * The outcome of planning one attempt.
     *
     * @param command the command to propose; null if nothing changes
     * @param unchanged the response if nothing changes; otherwise null
     */
    public record Plan<T>(
            @Nullable RecordCommand command, @Nullable T unchanged) {
        public static <T> Plan<T> of(RecordCommand command) {
            return new Plan<>(command, null);
        }

        public static <T> Plan<T> unchanged(T response) {
            return new Plan<>(null, response);
        }
    }

    /** A write that a client requested. */
    public interface Change<T> {
        /** Plans the write from views that show at least this revision. Fails if the request is invalid. */
        CompletableFuture<Plan<T>> plan(long revision);

        /** Builds the response from the result alone, because an idempotent retry gets the stored result. */
        T response(CommandResult result);

        /** Runs after the commit, and delays the response. It must not fail. */
        default CompletableFuture<?> committed(CommandResult result) {
            return CompletableFuture.completedFuture(result);
        }
    }

    private final Records records;

    public OptimisticTxnRunner(Records records) {
        this.records = records;
    }

    /** Runs a write on behalf of a caller. It completes once this member's views, which also feed xDS, include the write. */
    public <T> CompletableFuture<T> run(Caller caller, Change<T> change) {

        return OptimisticRetry.run(
                MAX_ATTEMPTS,
                new Run<>(caller, change)::attempt,
                () -> new StoreException(
                        ErrorCode.OVERLOADED,
                        "attempts: " + MAX_ATTEMPTS
                                + " (expected: fewer concurrent writes to the same entries; try again)"));
    }

    private final class Run<T> {
        private final Caller caller;
        private final Change<T> change;

        /** The revision of the last conflict, which the next attempt waits for. */
        private volatile long conflictRevision;

        Run(Caller caller, Change<T> change) {
            this.caller = caller;
            this.change = change;
        }

        CompletableFuture<Optional<T>> attempt(int number) {
            if (number == 1) {
                return attempt(false, LocalRead.NOW);
            }

            return pause(number - 1).thenCompose(done -> attempt(true, LocalRead.at(conflictRevision)));
        }

        /**
         * Runs one attempt. It rejects a request, or reports that nothing changes, only after planning from an
         * up-to-date view.
         */
        private CompletableFuture<Optional<T>> attempt(boolean fresh, ReadOptions freshness) {
            return records.fresh(freshness).thenCompose(this::planAt).thenCompose(planned -> {
                if (planned.command() != null) {
                    return propose(planned.command());
                }
                if (!fresh) {
                    return attempt(true, ReadOptions.getDefaultInstance());
                }
                StoreException failure = planned.failure();
                if (failure != null && !dependsOnState(failure.code())) {
                    return CompletableFuture.failedFuture(failure);
                }
                return earlierResult().thenCompose(response -> {
                    if (response.isPresent()) {
                        return CompletableFuture.completedFuture(response);
                    }
                    return failure == null
                            ? CompletableFuture.completedFuture(
                                    Optional.of(Objects.requireNonNull(planned.unchanged())))
                            : CompletableFuture.failedFuture(failure);
                });
            });
        }

        private CompletableFuture<Planned<T>> planAt(long revision) {
            CompletableFuture<Plan<T>> plan;
            try {
                plan = change.plan(revision);
            } catch (StoreException e) {
                return CompletableFuture.completedFuture(new Planned<>(null, null, e));
            }
            return plan.handle((made, failure) -> {
                if (failure == null) {
                    RecordCommand command = made.command();
                    return new Planned<>(command == null ? null : command.build(), made.unchanged(), null);
                }
                Throwable cause = failure instanceof CompletionException && failure.getCause() != null
                        ? failure.getCause()
                        : failure;
                if (cause instanceof StoreException error) {
                    return new Planned<>(null, null, error);
                }
                throw new CompletionException(cause);
            });
        }

        private CompletableFuture<Optional<T>> propose(Command command) {
            return records.commitAndAwaitViews(command).thenCompose(result -> {
                conflictRevision = result.getRevision();
                return result.getTxn().getSucceeded()
                        ? change.committed(result).thenApply(done -> Optional.of(change.response(result)))
                        : CompletableFuture.completedFuture(Optional.empty());
            });
        }

        private CompletableFuture<Boolean> pause(int number) {
            if (number < FIRST_PAUSE) {
                return CompletableFuture.completedFuture(true);
            }
            int longest = Math.min(LONGEST_PAUSE_MILLIS, 4 * number);
            return new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, ThreadLocalRandom.current().nextInt(longest) + 1, TimeUnit.MILLISECONDS);
        }

        /**
         * Looks up the result of an earlier attempt with the same operation id, using a transaction whose condition
         * never holds. That attempt may have caused the very state for which the write would now be rejected or
         * skipped. The caller must then get the original response.
         */
        private CompletableFuture<Optional<T>> earlierResult() {
            if (caller.operation() == null) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            RecordCommand probe = RecordCommand.by(caller).whenPresent(RecordKey.of(RecordKind.CONFIG, ""));
            return records.commit(probe.build())
                    .thenApply(result ->
                            result.getTxn().getSucceeded() ? Optional.of(change.response(result)) : Optional.empty());
        }
    }

    private record Planned<T>(
            @Nullable Command command,
            @Nullable T unchanged,
            @Nullable StoreException failure) {}

    private static boolean dependsOnState(ErrorCode code) {
        return switch (code) {
            case CONFIG_NOT_FOUND,
                    VERSION_NOT_FOUND,
                    VERSION_CONFLICT,
                    SCHEMA_VIOLATED,
                    SCHEMA_NOT_FOUND,
                    PLACEHOLDER_UNRESOLVED,
                    GRAY_ACTIVE,
                    APPROVAL_REQUIRED,
                    REQUEST_CLOSED,
                    READ_ONLY_COPY,
                    UNSAFE_CHANGE,
                    QUOTA_EXCEEDED,
                    GRAY_NOT_FOUND -> true;
            default -> false;
        };
    }
}
