package dev.store.server.kernel.records;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.StringValue;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.Put;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.Command;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that new records are rejected when their memory budget is full. */
class RecordMemoryLimitTest {
    private static final ByteString KNOWN = RecordKey.of(RecordKind.INSTANCE, "known");
    private static final ByteString NEW = RecordKey.of(RecordKind.INSTANCE, "new");

    private final ViewMemory memory = new ViewMemory("things", 1_000);
    private final RecordMemoryLimit memoryLimit = new RecordMemoryLimit(List.of(new OneKnown(memory)));

    private static Command command(RecordCommand command) {
        return command.build();
    }

    @Test
    void newRecordsAreRejectedWhenTheViewsBudgetIsFull() {
        Command adds = command(RecordCommand.by(Caller.job("test")).put(NEW, StringValue.of("x")));
        memory.setHeldBytes(999);
        assertThat(memoryLimit.rejection(adds)).isEmpty();

        memory.setHeldBytes(1_000);

        assertThat(memoryLimit.rejection(adds)).hasValueSatisfying(refusal -> {
            assertThat(refusal.code()).isEqualTo(ErrorCode.OVERLOADED);
            assertThat(refusal)
                    .hasMessage("memory for things: 1000 bytes (expected: less than 1000; delete some, or raise -Xmx"
                            + " on all members)");
        });
        assertThat(memoryLimit.rejection(
                        command(RecordCommand.by(Caller.job("test")).putIfMissing(NEW, StringValue.of("x")))))
                .as("within another transaction")
                .isPresent();
    }

    @Test
    void newRecordsAreRejectedWhenTheOverallBudgetIsFull() {
        memoryLimit.setOverallBudget(() -> true);

        assertThat(memoryLimit.rejection(
                        command(RecordCommand.by(Caller.job("test")).put(NEW, StringValue.of("x")))))
                .hasValueSatisfying(
                        refusal -> assertThat(refusal).hasMessageContaining("the overall memory budget is full"));
        assertThat(memoryLimit.rejection(
                        command(RecordCommand.by(Caller.job("test")).put(KNOWN, StringValue.of("x")))))
                .isEmpty();
    }

    @Test
    void replacementsDeletesAndOtherViewsAreAccepted() {
        memory.setHeldBytes(5_000);

        assertThat(memoryLimit.rejection(
                        command(RecordCommand.by(Caller.job("test")).put(KNOWN, StringValue.of("y")))))
                .isEmpty();
        assertThat(memoryLimit.rejection(
                        command(RecordCommand.by(Caller.job("test")).delete(NEW).touch(NEW))))
                .isEmpty();
        assertThat(memoryLimit.rejection(command(RecordCommand.by(Caller.job("test"))
                        .put(RecordKey.of(RecordKind.HEARTBEAT, "new"), StringValue.of("x")))))
                .isEmpty();
    }

    private record OneKnown(ViewMemory memory) implements RecordView {
        @Override
        public Set<RecordKind> kinds() {
            return Set.of(RecordKind.INSTANCE);
        }

        @Override
        public boolean needsMemory(String namespace, RecordKind kind, Put put) {
            return !put.getKey().equals(KNOWN);
        }

        @Override
        public void loading() {}

        @Override
        public void load(String namespace, RecordKind kind, ByteString key, KeyRecord present) {}

        @Override
        public void loaded(long revision) {}

        @Override
        public void apply(long revision, List<RecordChange> changes) {}
    }
}
