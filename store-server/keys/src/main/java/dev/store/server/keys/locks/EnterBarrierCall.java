package dev.store.server.keys.locks;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.EnterBarrierResponse;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.TxnResult;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.v1.CommandResult;
import io.grpc.stub.StreamObserver;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One call that enters a double barrier. The last party to arrive opens the barrier by writing a record, so all parties
 * pass even if one leaves at once.
 */
final class EnterBarrierCall extends WaitingCall<EnterBarrierResponse> {
    /** How long the last party has to open the barrier before the other parties try. */
    private static final long HELP_NANOS = 1_000_000_000L;

    private final BarrierCommands.Party party;
    private final LockContext context;
    private final long waitMs;
    private volatile long partyRevision;
    private volatile boolean helps;

    EnterBarrierCall(
            BarrierCommands.Party party,
            long waitMs,
            LockContext context,
            StreamObserver<EnterBarrierResponse> observer) {
        super(observer, context.waitingCalls(), waitMs);
        this.party = party;
        this.context = context;
        this.waitMs = waitMs;
    }

    @Override
    void begin() {
        then(context.records().commit(BarrierCommands.enter(party)), this::entered);
    }

    private void entered(CommandResult result) {
        TxnResult txn = result.getTxn();
        if (!txn.getSucceeded()) {
            notEntered(result);
            return;
        }
        partyRevision = result.getRevision();
        if (isCompleted()) {
            var _ = withdraw();
            return;
        }
        if (txn.getResults(1).getRange().getCount() >= party.parties()) {
            CompletableFuture<Map<ByteString, Long>> counted =
                    context.barriers().await(party.barrier(), partyRevision, this::counted);
            onCompletion(() -> counted.cancel(false));
            then(counted, all -> then(open(all), opened -> check()));
        } else {
            awaitOpen();
        }
    }

    private void notEntered(CommandResult result) {
        TxnResult txn = result.getTxn();
        Optional<KeyValue> own = LockOps.found(txn, 0);
        Optional<KeyValue> open = LockOps.found(txn, 1);
        Optional<KeyValue> other = LockOps.found(txn, 2).or(() -> LockOps.found(txn, 3));
        if (own.isPresent() && open.isPresent()) {
            // An earlier call of this party entered, and the barrier is already open.
            pass(result.getRevision());
        } else if (other.isPresent()) {
            String number = RecordKey.parts(other.get().getKey(), 2).get(1);
            fail(new StoreException(
                    ErrorCode.LOCK_MISMATCH,
                    "parties: " + party.parties() + " (expected: " + number
                            + ", as requested by the other parties of barrier \""
                            + party.barrier().name() + "\")"));
        } else {
            awaitClosed(result.getRevision());
        }
    }

    /** Waits until the parties of the previous round have left. */
    private void awaitClosed(long revision) {
        startTimeout();
        CompletableFuture<Boolean> closed = context.barriers()
                .await(
                        party.barrier(),
                        revision,
                        state -> (state.openSince == 0 || state.parties.isEmpty()) ? Boolean.TRUE : null);
        onCompletion(() -> closed.cancel(false));
        then(closed, yes -> begin());
    }

    private void awaitOpen() {
        long since = partyRevision;
        startTimeout();
        help();
        CompletableFuture<Boolean> opened = context.barriers().await(party.barrier(), since, state -> {
            if (state.openSince > since) {
                return Boolean.TRUE;
            }
            Long present = state.parties.get(party.key());
            return (present == null || present != since) ? Boolean.FALSE : null;
        });
        onCompletion(() -> opened.cancel(false));
        then(opened, all -> check());
    }

    private void help() {
        if (!helps) {
            helps = true;
            later(HELP_NANOS, this::openIfComplete);
        }
    }

    private void openIfComplete() {
        Map<ByteString, Long> all = context.barriers().read(party.barrier(), this::counted);
        if (!all.isEmpty()) {
            // After a failure, the next run tries again.
            var _ = open(all);
        }
        later(HELP_NANOS, this::openIfComplete);
    }

    /** The parties needed to open the barrier, including this one; empty if there are too few or it is open. */
    private Map<ByteString, Long> counted(BarrierState state) {
        Long own = state.parties.get(party.key());
        if (state.openSince != 0 || own == null || own != partyRevision || state.parties.size() < party.parties()) {
            return Map.of();
        }
        Map<ByteString, Long> counted = new LinkedHashMap<>();
        counted.put(party.key(), own);
        for (Map.Entry<ByteString, Long> other : state.parties.entrySet()) {
            if (counted.size() < party.parties()) {
                counted.put(other.getKey(), other.getValue());
            }
        }
        return Collections.unmodifiableMap(counted);
    }

    private CompletableFuture<?> open(Map<ByteString, Long> counted) {
        return counted.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : context.records().commit(BarrierCommands.open(party, counted));
    }

    private record PartyState(@Nullable KeyRecord party, boolean open, long revision) {}

    /** Confirms the state with a linearizable read, so that a party whose lease has expired does not pass. */
    private void check() {
        then(
                context.records().reads().brief(ReadOptions.getDefaultInstance(), view -> {
                    Scope scope = Scope.records(party.barrier().namespace());
                    return new PartyState(
                            view.get(scope.key(party.key()), 0).orElse(null),
                            view.get(
                                            scope.key(BarrierCommands.openKey(
                                                    party.barrier().name())),
                                            0)
                                    .isPresent(),
                            view.revision());
                }),
                now -> {
                    if (now.party == null) {
                        fail(lost("its lease expired or was revoked, or it left the barrier"));
                    } else if (now.party.modRevision() != partyRevision) {
                        fail(lost("a newer call by the same owner has replaced this one"));
                    } else if (now.open) {
                        pass(now.revision);
                    } else {
                        awaitOpen();
                    }
                });
    }

    private void pass(long revision) {
        respond(passed(revision));
    }

    private EnterBarrierResponse passed(long revision) {
        return EnterBarrierResponse.newBuilder()
                .setHeader(context.headers().at(revision))
                .build();
    }

    @Override
    CompletableFuture<Optional<EnterBarrierResponse>> withdraw() {
        long revision = partyRevision;
        if (revision == 0) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return context.records()
                .commit(BarrierCommands.withdraw(party, revision))
                .thenApply(result -> isInside(result.getTxn(), revision)
                        ? Optional.of(passed(result.getRevision()))
                        : Optional.empty());
    }

    /** Whether the barrier opened before the party could withdraw, so that the other parties count on it. */
    private static boolean isInside(TxnResult withdrawn, long revision) {
        return !withdrawn.getSucceeded()
                && LockOps.found(withdrawn, 1).isPresent()
                && LockOps.found(withdrawn, 0)
                        .filter(own -> own.getModRevision() == revision)
                        .isPresent();
    }

    @Override
    StoreException timeoutError() {
        int inside = context.barriers().read(party.barrier(), state -> state.parties.size());
        return new StoreException(
                ErrorCode.WAIT_TIMEOUT,
                "barrier \"" + party.barrier().name() + "\": " + inside + " other parties have entered after " + waitMs
                        + " ms (expected: " + party.parties() + " parties)");
    }

    private StoreException lost(String why) {
        return new StoreException(
                ErrorCode.LOCK_LOST,
                "barrier \"" + party.barrier().name() + "\": the party \"" + party.owner() + "\" under lease "
                        + party.leaseId() + " was lost: " + why);
    }
}
