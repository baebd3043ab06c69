package dev.store.server.compat.etcd.protocol;

import dev.store.api.Limits;
import dev.store.api.v1.Delete;
import dev.store.api.v1.Put;
import dev.store.api.v1.Range;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.request.TxnRules;
import dev.store.raft.v1.Command;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Delays certain etcd writes until this member knows whether the whole cluster supports etcd's transaction semantics
 * ({@link TxnRules#ETCD}). Only writes whose result depends on those semantics wait.
 *
 * <p>During a rolling upgrade, a member of an older version may not support them. The write is then applied with the
 * previous semantics, and a value larger than {@link Limits#VALUE_BYTES} is rejected.
 */
public final class FeatureLevelBarrier {
    private static final CompletableFuture<Void> NOW = CompletableFuture.completedFuture(null);

    private final Supplier<CompletableFuture<Boolean>> levelReached;

    public FeatureLevelBarrier(Supplier<CompletableFuture<Boolean>> levelReached) {
        this.levelReached = levelReached;
    }

    /** Completes when the command may be proposed. */
    public CompletableFuture<Void> await(Command command) {
        if (!dependsOnRules(command.getPut())
                && !dependsOnRules(command.getDelete())
                && !(command.hasTxn() && operations(command.getTxn()).anyMatch(FeatureLevelBarrier::dependsOnRules))) {
            return NOW;
        }
        return levelReached.get().thenAccept(reached -> {
            if (!reached && (isLarge(command.getPut()) || putsLargeValue(command.getTxn()))) {
                throw EtcdErrors.invalid("value: more than " + Limits.VALUE_BYTES + " bytes needs feature level "
                        + FeatureLevel.ADAPTER_PARITY + "; upgrade all members first");
            }
        });
    }

    private static boolean dependsOnRules(TxnOp op) {
        // Kubernetes reads one key in each of its writes, which must not wait during an upgrade.
        boolean readsOneKey = op.getRange().getKeys().hasKey() && !hasFilters(op.getRange());
        return op.hasTxn()
                || (op.hasRange() && !readsOneKey)
                || dependsOnRules(op.getPut())
                || dependsOnRules(op.getDelete());
    }

    private static boolean dependsOnRules(Put put) {
        return isLarge(put) || (put.getKeepValue() && put.getLeaseId() != 0);
    }

    private static boolean dependsOnRules(Delete delete) {
        return delete.getReturnPrevious() && delete.getKeys().hasSpan();
    }

    private static boolean hasFilters(Range range) {
        return (range.getMinModRevision()
                        | range.getMaxModRevision()
                        | range.getMinCreateRevision()
                        | range.getMaxCreateRevision())
                != 0;
    }

    private static boolean putsLargeValue(Txn txn) {
        return operations(txn).anyMatch(op -> op.hasTxn() ? putsLargeValue(op.getTxn()) : isLarge(op.getPut()));
    }

    private static boolean isLarge(Put put) {
        return put.getValue().size() > Limits.VALUE_BYTES;
    }

    private static Stream<TxnOp> operations(Txn txn) {
        return Stream.concat(txn.getThenList().stream(), txn.getOtherwiseList().stream());
    }
}
