package dev.store.raft.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** Tests {@link Checkpoints}. */
class CheckpointsTest {
    private static final byte[] KEY = "k".getBytes(UTF_8);

    @TempDir
    Path directory;

    @Test
    void copyWithoutLinksHoldsUnflushedWritesAndNoLaterOnes() throws RocksDBException, IOException {
        RocksDB.loadLibrary();
        try (RocksDB db = RocksDB.open(directory.resolve("live").toString());
                WriteOptions noLog = new WriteOptions().setDisableWAL(true)) {
            db.put(noLog, KEY, "before".getBytes(UTF_8));
            Checkpoints.copy(db, directory.resolve("copy"));
            db.put(noLog, KEY, "after".getBytes(UTF_8));
        }

        try (RocksDB copy = RocksDB.open(directory.resolve("copy").toString())) {
            assertThat(copy.get(KEY)).asString(UTF_8).isEqualTo("before");
        }
    }
}
