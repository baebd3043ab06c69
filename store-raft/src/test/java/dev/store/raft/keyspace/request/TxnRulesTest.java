package dev.store.raft.keyspace.request;

import static dev.store.raft.keyspace.Commands.bytes;
import static dev.store.raft.keyspace.Commands.command;
import static dev.store.raft.keyspace.Commands.compare;
import static dev.store.raft.keyspace.Commands.key;
import static dev.store.raft.keyspace.Commands.prefix;
import static dev.store.raft.keyspace.Commands.put;
import static dev.store.raft.keyspace.Commands.putOp;
import static dev.store.raft.keyspace.Commands.range;
import static dev.store.raft.keyspace.Commands.rangeOp;
import static dev.store.raft.keyspace.Commands.txn;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.Delete;
import dev.store.api.v1.Put;
import dev.store.api.v1.RangeResult;
import dev.store.api.v1.SortTarget;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.raft.keyspace.OldLevels;
import dev.store.raft.keyspace.TestKeyspace;
import dev.store.raft.storage.MemoryStore;
import dev.store.raft.v1.Command;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@link TxnRules}. */
class TxnRulesTest {
    private final TestKeyspace store = new TestKeyspace(new MemoryStore());

    @BeforeEach
    void useTheLevelOfTheRules() {
        store.level = OldLevels.ADAPTER_PARITY;
    }

    @Test
    void nestedComparesSeeEarlierOperationsUnlessEtcdRulesApply() {
        store.level = OldLevels.OWNERSHIP;
        assertThat(nestedCompareSeesPut(etcd(putThenCompare("old level")))).isTrue();

        store.level = OldLevels.ADAPTER_PARITY;
        assertThat(nestedCompareSeesPut(putThenCompare("store"))).isTrue();
        assertThat(nestedCompareSeesPut(etcd(putThenCompare("etcd")))).isFalse();
    }

    @Test
    void theCountOfARangeIgnoresItsFilters() {
        store.apply(put("k1", ""));
        long newest = store.apply(put("k2", "")).getRevision();
        TxnOp.Builder filtered = TxnOp.newBuilder().setRange(range(prefix("k")).setMinModRevision(newest));

        RangeResult result = store.apply(etcd(txn(Txn.newBuilder().addThen(filtered))))
                .getTxn()
                .getResults(0)
                .getRange();

        assertThat(result.getEntriesCount()).isEqualTo(1);
        assertThat(result.getCount()).isEqualTo(2);
    }

    @Test
    void aRangeOrDeletionBeyondTheResultLimitFailsAndChangesNothing() {
        putMebibytes(Limits.ETCD_RESULT_BYTES / Limits.VALUE_BYTES);
        Command read = txn(Txn.newBuilder().addThen(putOp("new", "")).addThen(rangeOp(prefix("k"))));
        Command delete = Command.newBuilder()
                .setDelete(Delete.newBuilder().setKeys(prefix("k")).setReturnPrevious(true))
                .build();

        assertThat(store.apply(etcd(read)).getFailure().getCode()).isEqualTo("RESULT_TOO_LARGE");
        assertThat(store.apply(etcd(delete)).getFailure().getCode()).isEqualTo("RESULT_TOO_LARGE");
        assertThat(store.get("new")).isEmpty();
        assertThat(store.get("k0")).isPresent();
    }

    @Test
    void theSmallHeapOfALeaderLowersTheLimitsFromItsFeatureLevel() {
        putMebibytes(9);
        Txn.Builder rewrite = Txn.newBuilder();
        for (int i = 0; i < 6; i++) {
            rewrite.addThen(TxnOp.newBuilder()
                    .setPut(Put.newBuilder().setKey(bytes("k" + i)).setKeepValue(true)));
        }
        Command[] commands = {
            txn(rewrite),
            txn(Txn.newBuilder()
                    .addThen(TxnOp.newBuilder().setRange(range(prefix("k")).setSortBy(SortTarget.SORT_TARGET_VALUE)))),
            etcd(txn(Txn.newBuilder().addThen(putOp("new", "")).addThen(rangeOp(prefix("k"))))),
            etcd(Command.newBuilder()
                    .setDelete(Delete.newBuilder().setKeys(prefix("k")).setReturnPrevious(true))
                    .build())
        };
        long revision = store.keyspace.revision();
        store.heapDivisor = 8;
        store.level = OldLevels.CLEANUP;

        assertThat(store.applyAll(commands))
                .extracting(result -> result.getFailure().getCode())
                .containsExactly("TOO_LARGE", "RESULT_TOO_LARGE", "RESULT_TOO_LARGE", "RESULT_TOO_LARGE");
        assertThat(store.keyspace.revision()).isEqualTo(revision);

        store.level = OldLevels.ZOOKEEPER;
        assertThat(store.applyAll(commands))
                .extracting(result -> result.getFailure().getCode())
                .containsOnly("");
    }

    private void putMebibytes(int count) {
        ByteString value = ByteString.copyFrom(new byte[Limits.VALUE_BYTES]);
        for (int i = 0; i < count; i++) {
            store.apply(command(Put.newBuilder().setKey(bytes("k" + i)).setValue(value)));
        }
    }

    @Test
    void aMissingLeaseIsReportedBeforeAMissingKey() {
        Command put =
                command(Put.newBuilder().setKey(bytes("k")).setKeepValue(true).setLeaseId(7));

        assertThat(store.apply(put).getFailure().getCode()).isEqualTo("KEY_NOT_FOUND");
        assertThat(store.apply(etcd(put)).getFailure().getCode()).isEqualTo("LEASE_NOT_FOUND");
    }

    private static Command putThenCompare(String name) {
        Txn.Builder nested = Txn.newBuilder().addCompares(compare(key(name)).setExists(true));
        return txn(Txn.newBuilder()
                .addThen(putOp(name, ""))
                .addThen(TxnOp.newBuilder().setTxn(nested)));
    }

    private boolean nestedCompareSeesPut(Command command) {
        return store.apply(command).getTxn().getResults(1).getTxn().getSucceeded();
    }

    private static Command etcd(Command command) {
        return command.toBuilder().setEtcdRules(true).build();
    }
}
