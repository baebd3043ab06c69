package dev.store.raft.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.storage.MemoryStore;
import dev.store.raft.v1.LogBatch;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays logs that released versions recorded, and compares the state hash after each entry. */
@Order(2) // This computation runs while the cluster tests wait.
class ReleasedLogTest {
    /**
     * During a rolling upgrade, members of two versions apply the same entries and compare their state hashes. A failure
     * here means that a command has a different effect at a released feature level. At level 1, that includes the text of an
     * error, because the response to a failed operation is part of the state.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "released-log.gz",
                "released-log-c3596341.gz",
                "released-log-6bd8500a.gz",
                "released-log-level-7.gz",
                "released-log-4d6c3f63.gz",
                "released-log-3d4bafe04.gz"
            })
    void everyEntryOfAReleasedLogIsAppliedToTheSameState(String log) throws IOException {
        TestKeyspace test = new TestKeyspace(new MemoryStore());
        try (InputStream file = Objects.requireNonNull(ReleasedLogTest.class.getResourceAsStream(log));
                DataInputStream in = new DataInputStream(new GZIPInputStream(file))) {
            int entries = 0;
            for (int size = readSize(in); size >= 0; size = readSize(in)) {
                LogBatch batch = LogBatch.parseFrom(in.readNBytes(size));
                test.keyspace.apply(new LogPosition(1, entries++), batch);
                assertThat(test.keyspace.stats().stateHash())
                        .as(() -> "after " + batch)
                        .isEqualTo(in.readLong());
            }
            assertThat(entries).isGreaterThan(1_500);
        }
    }

    private static int readSize(DataInputStream in) throws IOException {
        byte[] size = in.readNBytes(Integer.BYTES);
        return size.length < Integer.BYTES ? -1 : ByteBuffer.wrap(size).getInt();
    }
}
