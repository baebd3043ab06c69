package dev.store.raft.keyspace;

import static dev.store.raft.keyspace.Commands.as;
import static dev.store.raft.keyspace.Commands.bytes;
import static dev.store.raft.keyspace.Commands.command;
import static dev.store.raft.keyspace.Commands.deleteOp;
import static dev.store.raft.keyspace.Commands.grant;
import static dev.store.raft.keyspace.Commands.prefix;
import static dev.store.raft.keyspace.Commands.put;
import static dev.store.raft.keyspace.Commands.putOp;
import static dev.store.raft.keyspace.Commands.rangeOp;
import static dev.store.raft.keyspace.Commands.revoke;
import static dev.store.raft.keyspace.Commands.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.Put;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.raft.keyspace.apply.EntryBudget;
import dev.store.raft.storage.MemoryStore;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.LogBatch;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests {@link FeatureLevel}. */
class FeatureLevelTest {
    private static final ByteString LARGE = ByteString.copyFrom(new byte[Limits.VALUE_BYTES]);

    private final MemoryStore store = new MemoryStore();
    private final TestKeyspace test = new TestKeyspace(store);

    @Test
    void theHeapFactorCountsOnlyFromItsLevel() {
        LogBatch batch = LogBatch.newBuilder().setHeapFactor(8).build();

        assertThat(new ApplyRules(OldLevels.FLEET - 1).heapFactor(batch)).isOne();
        assertThat(new ApplyRules(OldLevels.FLEET).heapFactor(batch)).isEqualTo(8);
        assertThat(ApplyRules.NEWEST.heapFactor(LogBatch.getDefaultInstance())).isOne();
    }

    @Test
    void anAppliedLevelIsPermanentAndSurvivesARestart() {
        assertThat(test.keyspace.featureLevel()).isEqualTo(OldLevels.FIRST);
        apply(OldLevels.BOUNDED, put("a", "1"));
        apply(0, put("a", "2"));

        assertThat(test.keyspace.featureLevel()).isEqualTo(OldLevels.BOUNDED);
        assertThat(new TestKeyspace(store).keyspace.featureLevel()).isEqualTo(OldLevels.BOUNDED);
    }

    @Test
    void anUnsupportedLevelShutsDownTheMember() {
        assertThatThrownBy(() -> apply(FeatureLevel.NEWEST + 1, put("a", "1")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("newer version");
        assertThat(test.get("a")).isEmpty();
    }

    @Test
    void aTransactionThatKeepsMoreThanAMemberCanHoldIsRefusedAndChangesNothing() {
        int keys = (int) (EntryBudget.BYTES / 3 / Limits.VALUE_BYTES) + 1;
        Txn.Builder keep = Txn.newBuilder();
        for (int i = 0; i < keys; i++) {
            apply(
                    OldLevels.BOUNDED,
                    command(Put.newBuilder().setKey(bytes("k" + i)).setValue(LARGE)));
            keep.addThen(TxnOp.newBuilder()
                    .setPut(Put.newBuilder().setKey(bytes("k" + i)).setKeepValue(true)));
        }
        long before = test.keyspace.revision();

        CommandResult refused = apply(OldLevels.BOUNDED, as(7, 1, txn(keep))).get(0);
        assertThat(refused.getFailure().getCode()).isEqualTo(ErrorCode.TOO_LARGE.name());
        assertThat(test.keyspace.revision()).isEqualTo(before);

        keep.removeThen(0);
        assertThat(apply(OldLevels.BOUNDED, txn(keep)).get(0).hasTxn()).isTrue();
    }

    @Test
    void resultsThatAreTooLargeTogetherFailAndCanBeRetried() {
        for (int i = 0; i < 3; i++) {
            apply(
                    OldLevels.BOUNDED,
                    command(Put.newBuilder().setKey(bytes("k" + i)).setValue(LARGE)));
        }
        List<Command> reads = new ArrayList<>();
        for (int i = 0; i < 70; i++) {
            reads.add(as(
                    7, i + 1, txn(Txn.newBuilder().addThen(rangeOp(prefix("k"))).addThen(putOp("n" + i, "1")))));
        }
        List<CommandResult> responses = apply(OldLevels.BOUNDED, reads.toArray(Command[]::new));

        assertThat(responses.stream()
                        .mapToLong(CommandResult::getSerializedSize)
                        .sum())
                .isLessThan(EntryBudget.RESULT_BYTES + (1 << 20));
        CommandResult last = responses.get(69);
        assertThat(last.getFailure().getCode()).isEqualTo(ErrorCode.OVERLOADED.name());
        assertThat(test.get("n69")).isEmpty();
        assertThat(apply(OldLevels.BOUNDED, reads.get(69)).get(0).hasTxn()).isTrue();
        assertThat(test.get("n69")).isPresent();
    }

    @Test
    void anErrorTextIsStoredForRetriesButNotHashed() {
        Command failing = as(7, 1, revoke(5));
        CommandResult first = apply(OldLevels.BOUNDED, failing).get(0);
        long hash = test.keyspace.stats().stateHash();

        assertThat(first.getFailure().getMessage()).contains("lease_id: 5");
        assertThat(apply(OldLevels.BOUNDED, failing)).containsExactly(first);
        assertThat(new TestKeyspace(store).apply(failing)).isEqualTo(first);

        // The same failure for another lease differs only in the error text.
        TestKeyspace other = new TestKeyspace(new MemoryStore());
        other.keyspace.apply(new LogPosition(1, 0), batch(OldLevels.BOUNDED, as(7, 1, revoke(6))));
        assertThat(other.keyspace.stats().stateHash()).isEqualTo(hash);
        TestKeyspace old = new TestKeyspace(new MemoryStore());
        old.keyspace.apply(new LogPosition(1, 0), batch(0, as(7, 1, revoke(6))));
        assertThat(old.keyspace.stats().stateHash()).isNotEqualTo(hash);
    }

    @Test
    void theFirstLevelHasNoEntryLimits() {
        apply(0, grant(3, 5_000), put("a", "1", 3));
        Txn.Builder deletions = Txn.newBuilder().addThen(deleteOp(prefix("a"))).addThen(putOp("b", "1"));
        assertThat(apply(0, txn(deletions)).get(0).hasTxn()).isTrue();
        assertThat(new EntryBudget(ApplyRules.FIRST).isBounded()).isFalse();
    }

    private List<CommandResult> apply(int level, Command... commands) {
        return test.keyspace.apply(new LogPosition(1, test.keyspace.applied().index() + 1), batch(level, commands));
    }

    private LogBatch batch(int level, Command... commands) {
        return test.batch(commands).toBuilder().setLevel(level).build();
    }
}
