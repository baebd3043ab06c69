package dev.store.server.consul.kv;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnRequest;
import dev.store.api.v1.TxnResponse;
import dev.store.raft.access.ConsulKeys;
import dev.store.server.consul.model.CompanionKeys;
import dev.store.server.consul.model.KeyOp;
import dev.store.server.consul.model.KeyOp.Verb;
import dev.store.server.consul.model.KeyState;
import dev.store.server.consul.model.KeyWrites;
import dev.store.server.consul.model.TreeDeletion;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.request.ConsulPermissions;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.kernel.http.PermissionChecks;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs KV operations atomically, with optimistic concurrency. It reads the state that they depend on, evaluates them,
 * and writes the result if nothing has changed in the meantime; otherwise it retries.
 *
 * <p>A put must keep the key's lock, so it depends on stored state even if the caller may only write. For such a caller
 * the state is read from this member directly, and none of it is returned.
 */
final class KvTxnRunner {
    private static final int MAX_ATTEMPTS = 20;

    /** A value up to this size is compared in the command itself. A larger one is read first, so that the log holds it only once. */
    private static final int COMPARED_BYTES = 4_096;

    private static final Set<Verb> BLIND_WRITES =
            EnumSet.of(Verb.SET, Verb.LOCK, Verb.UNLOCK, Verb.DELETE, Verb.DELETE_TREE);

    private final ConsulRequest request;
    private final List<KeyOp> ops;
    private final ConsulPermissions permissions;
    private final Mode mode;
    private final boolean writeOnly;

    /** Selects what is written and what is returned. */
    enum Mode {
        /** Writes, and returns the entries as results. */
        TRANSACTION,
        /** Writes nothing, and returns only the errors. */
        DRY_RUN,
        /** Makes one write, and returns whether it succeeded. */
        SINGLE_WRITE
    }

    /**
     * The outcome of each operation, by position. If there is an error, nothing was changed.
     *
     * @param results the entries that each operation returns
     */
    record Outcome(Map<Integer, List<ObjectNode>> results, Map<Integer, String> errors) {
        static final Outcome NOTHING = new Outcome(Map.of(), Map.of());
    }

    private KvTxnRunner(ConsulRequest request, List<KeyOp> ops, ConsulPermissions permissions, Mode mode) {
        this.request = request;
        this.ops = ops;
        this.permissions = permissions;
        this.mode = mode;
        this.writeOnly =
                ops.stream().allMatch(op -> BLIND_WRITES.contains(op.verb()) && permissions.mayWrite(names(op)))
                        && !ops.stream().allMatch(op -> permissions.mayRead(names(op)));
    }

    static CompletableFuture<Outcome> run(ConsulRequest request, List<KeyOp> ops, Mode mode) {
        if (ops.isEmpty()) {
            PermissionChecks.declarePublic(request.context());
            return CompletableFuture.completedFuture(Outcome.NOTHING);
        }
        return request.backend().permissions(request).thenCompose(permissions -> {
            KvTxnRunner runner = new KvTxnRunner(request, ops, permissions, mode);
            return mode == Mode.SINGLE_WRITE ? runner.writeOne(ops.get(0)) : runner.attempt(1);
        });
    }

    private static KeySelector names(KeyOp op) {
        return op.verb().isTree() ? CompanionKeys.prefix(op.key()) : CompanionKeys.only(op.key());
    }

    /** Writes without reading first where possible. Most keys have no companion keys. */
    private CompletableFuture<Outcome> writeOne(KeyOp op) {
        Txn.Builder txn = Txn.newBuilder();
        if (op.verb() == Verb.DELETE) {
            return commit(txn.addAllThen(KeyWrites.deleteWithCompanions(op.key())))
                    .thenApply(response -> Outcome.NOTHING);
        }
        if (op.verb() == Verb.DELETE_TREE) {
            return deleteTrees(List.of(op.key()), Set.of(), txn)
                    .thenCompose(added -> commit(txn))
                    .thenApply(response -> Outcome.NOTHING);
        }
        if (op.verb() != Verb.SET || op.flags() != 0 || op.value().size() > COMPARED_BYTES || writeOnly) {
            return attempt(1);
        }
        txn.addCompares(KeyWrites.noCompanions(op.key())).addThen(KeyWrites.putIfDifferent(op.key(), op.value()));
        return commit(txn)
                .thenApply(response -> response.getResult().getSucceeded())
                // A quota gives no credit for a conditional put that shrinks a value, so the put is tried again without
                // a condition.
                .exceptionallyCompose(failure -> ConsulException.hasCode(failure, ErrorCode.QUOTA_EXCEEDED)
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(failure))
                .thenCompose(done -> done ? CompletableFuture.completedFuture(Outcome.NOTHING) : attempt(1));
    }

    private CompletableFuture<Outcome> attempt(int number) {
        if (number > MAX_ATTEMPTS) {
            throw new ConsulException(
                    500,
                    "other writers changed the keys during each of " + MAX_ATTEMPTS
                            + " attempts; send the request again");
        }
        ReadOptions read = ops.stream().anyMatch(op -> op.verb().writes())
                ? ReadOptions.getDefaultInstance()
                : request.readOptions();
        return (writeOnly ? KeyReads.directly(request, ops) : KeyReads.asCaller(request, ops, permissions, read))
                .thenCompose(stored -> request.backend()
                        .requireOwnSessions(request, KeyReads.sessions(ops, List.of(Verb.LOCK, Verb.UNLOCK)))
                        .thenCompose(own -> evaluate(stored, number)));
    }

    private CompletableFuture<Outcome> evaluate(KeyReads stored, int number) {
        KvTxnEvaluator evaluator = new KvTxnEvaluator(stored.states(), stored.sessions());
        evaluator.apply(ops);
        if (!evaluator.errors().isEmpty() || mode == Mode.DRY_RUN) {
            return CompletableFuture.completedFuture(new Outcome(Map.of(), evaluator.errors()));
        }
        Txn.Builder txn = Txn.newBuilder();
        // The trees are read again at the commit, because no compare can detect every change of a prefix.
        KeyReads.addTreeReads(ops, txn);
        int reads = txn.getThenCount();
        stored.states().forEach((key, state) -> {
            if (state.changed()
                    || isForbiddenWrite(key)
                    || evaluator.deletedTrees().stream().anyMatch(key::startsWith)) {
                state.write(txn);
            }
            guard(key, state, txn);
        });
        if (txn.getThenCount() == reads && evaluator.deletedTrees().isEmpty()) {
            return CompletableFuture.completedFuture(done(evaluator, 0, stored.trees()));
        }
        return deleteTrees(evaluator.deletedTrees(), stored.states().keySet(), txn)
                .thenCompose(added -> commit(txn))
                // A session that was invalidated after the read has no lease. The next attempt reports it as invalid.
                .exceptionallyCompose(failure -> ConsulException.hasCode(failure, ErrorCode.LEASE_NOT_FOUND)
                        ? CompletableFuture.completedFuture(TxnResponse.getDefaultInstance())
                        : CompletableFuture.failedFuture(failure))
                .thenCompose(response -> committed(evaluator, response, number));
    }

    private CompletableFuture<Outcome> committed(KvTxnEvaluator evaluator, TxnResponse response, int number) {
        if (!response.getResult().getSucceeded()) {
            return attempt(number + 1);
        }
        return CompletableFuture.completedFuture(done(
                evaluator,
                response.getHeader().getRevision(),
                KeyReads.trees(ops, response.getResult().getResultsList().iterator())));
    }

    /** A write without permission is sent even if it changes nothing, so that the authorizer denies it. */
    private boolean isForbiddenWrite(ByteString key) {
        return !permissions.mayWrite(CompanionKeys.only(key))
                && ops.stream().anyMatch(op -> op.verb().writes() && op.key().equals(key));
    }

    private void guard(ByteString key, KeyState state, Txn.Builder txn) {
        if (mode == Mode.SINGLE_WRITE && ops.get(0).verb() == Verb.SET) {
            state.guardHolder(txn);
            return;
        }
        if (!writeOnly || permissions.mayRead(CompanionKeys.only(key))) {
            state.guardValue(txn);
        }
        state.guardCompanions(txn);
    }

    private CompletableFuture<Void> deleteTrees(List<ByteString> prefixes, Set<ByteString> written, Txn.Builder txn) {
        CompletableFuture<Void> added = CompletableFuture.completedFuture(null);
        for (ByteString prefix : prefixes) {
            added = added.thenCompose(before -> request.lockState().locks(request, permissions, prefix))
                    .thenAccept(locks -> txn.addAllThen(TreeDeletion.of(prefix, locks, written)));
        }
        return added;
    }

    private CompletableFuture<TxnResponse> commit(Txn.Builder txn) {
        TxnRequest storeRequest = TxnRequest.newBuilder()
                .setNamespace(request.namespace())
                .setTxn(txn)
                .build();
        if (storeRequest.getSerializedSize() > Limits.REQUEST_BYTES
                || txn.getThenCount() >= ConsulKeys.TXN_OPERATIONS) {
            throw new ConsulException(
                    413,
                    "the request needs more than " + Limits.REQUEST_BYTES + " bytes or " + ConsulKeys.TXN_OPERATIONS
                            + " writes; split it, or wait until the lock delays of a deleted tree have expired");
        }
        return request.call(KVGrpc.getTxnMethod(), storeRequest);
    }

    private Outcome done(KvTxnEvaluator evaluator, long revision, Map<Integer, List<KeyValue>> trees) {
        Map<Integer, List<ObjectNode>> results = evaluator.results(revision, trees);
        if (writeOnly) {
            ops.stream().filter(op -> !permissions.mayReturn(names(op))).forEach(op -> results.remove(op.position()));
        }
        return new Outcome(results, Map.of());
    }
}
