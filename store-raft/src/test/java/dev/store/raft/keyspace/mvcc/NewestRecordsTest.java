package dev.store.raft.keyspace.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.storage.RowCursor;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests how {@link NewestRecords} caches that a key does not exist. */
class NewestRecordsTest {
    private static final ByteString KEY = ScopedKey.of("", ByteString.copyFromUtf8("key"));
    private static final KeyRecord EMPTY_VALUE = new KeyRecord(ByteString.EMPTY, 1, 1, 1, 0, 0, 0, "", 0);

    private final EmptyStorage storage = new EmptyStorage();
    private final NewestRecords records = new NewestRecords(storage, 1 << 16);

    @Test
    void aMissingKeyIsLookedUpOnceAndAppearsWhenItIsWritten() {
        assertThat(records.get(KEY)).isNull();
        assertThat(records.get(KEY)).isNull();
        assertThat(storage.lookups).isEqualTo(1);
        write();
        assertThat(records.get(KEY)).isEqualTo(EMPTY_VALUE);
    }

    @Test
    void aLookupThatAWriteOvertakesDoesNotHideTheKey() {
        storage.duringLookup = this::write;
        assertThat(records.get(KEY)).isNull();
        assertThat(records.get(KEY)).isEqualTo(EMPTY_VALUE);
    }

    private void write() {
        records.written(List.of(new RevisionEvents(1, List.of(new KeyEvent(KEY, 1, EMPTY_VALUE, null, 0, "")))));
    }

    private static final class EmptyStorage implements OrderedReader {
        int lookups;
        Runnable duringLookup = () -> {};

        @Override
        public byte @Nullable [] get(byte[] key) {
            lookups++;
            duringLookup.run();
            return null;
        }

        @Override
        public RowCursor cursor(byte[] from, byte[] to) {
            throw new AssertionError("a get needs no cursor");
        }

        @Override
        public void close() {}
    }
}
