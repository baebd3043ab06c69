package dev.store.server.keys.locks;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Put;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.LockQueue;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.LockWaiterRecord;
import dev.store.server.kernel.records.RecordChange;
import dev.store.server.kernel.records.RecordView;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the memory estimates of the views of locks and barriers. */
class LockViewMemoryTest {
    private final QueueView queues = new QueueView();
    private final BarrierView gatherings = new BarrierView();

    private static ByteString place(String lock, long token) {
        return RecordKey.numbered(LockQueue.EXCLUSIVE.prefix(lock), token);
    }

    private static KeyRecord stored(String owner, long revision) {
        LockWaiterRecord waiter = LockWaiterRecord.newBuilder().setOwner(owner).build();
        return new KeyRecord(waiter.toByteString(), revision, revision, 1, 0, 1, 1, "", 0);
    }

    private static void apply(RecordView view, RecordKind kind, ByteString key, KeyRecord record, long revision) {
        view.apply(revision, List.of(new RecordChange("default", kind, key, record, revision, 1, "")));
    }

    @Test
    void entriesAreCountedWhileTheyExistAndTheSameAfterAReload() {
        apply(queues, RecordKind.LOCK_WAITER, place("a", 1), stored("one", 1), 1);
        apply(queues, RecordKind.LOCK_WAITER, place("a", 2), stored("two", 2), 2);
        apply(queues, RecordKind.LOCK_WAITER, place("b", 3), stored("one", 3), 3);
        apply(queues, RecordKind.LOCK_WAITER, place("b", 3), stored("with another value", 4), 4);
        long three = queues.memory().heldBytes();

        queues.loading();
        queues.load("default", RecordKind.LOCK_WAITER, place("a", 1), stored("one", 1));
        queues.load("default", RecordKind.LOCK_WAITER, place("a", 2), stored("two", 2));
        queues.load("default", RecordKind.LOCK_WAITER, place("b", 3), stored("with another value", 4));
        queues.loaded(4);
        assertThat(queues.memory().heldBytes()).isEqualTo(three).isGreaterThan(1_000);

        for (ByteString gone : List.of(place("a", 1), place("a", 2), place("b", 3))) {
            queues.apply(5, List.of(new RecordChange("default", RecordKind.LOCK_WAITER, gone, null, 5, 1, "")));
        }
        assertThat(queues.memory().heldBytes()).isZero();
    }

    @Test
    void onlyNewRecordsNeedMemory() {
        ByteString party = RecordKey.of(RecordKind.BARRIER_PARTY, "barrier", "2", "1", "me");
        Put put = Put.newBuilder().setKey(party).build();
        assertThat(gatherings.needsMemory("default", RecordKind.BARRIER_PARTY, put))
                .isTrue();

        apply(gatherings, RecordKind.BARRIER_PARTY, party, stored("", 1), 1);
        assertThat(gatherings.memory().heldBytes()).isPositive();
        assertThat(gatherings.needsMemory("default", RecordKind.BARRIER_PARTY, put))
                .isFalse();

        Put newPlace = Put.newBuilder()
                .setKey(LockQueue.EXCLUSIVE.prefix("a"))
                .setAppendRevision(true)
                .build();
        Put again = Put.newBuilder().setKey(place("a", 1)).build();
        assertThat(queues.needsMemory("default", RecordKind.LOCK_WAITER, newPlace))
                .isTrue();
        assertThat(queues.needsMemory("default", RecordKind.LOCK_WAITER, again)).isFalse();
    }
}
