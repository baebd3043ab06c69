package dev.store.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link BackgroundErrors}. */
class BackgroundErrorsTest {
    private static final StorageOptions SMALL = new StorageOptions(1 << 20, 1 << 17, 2);
    private static final int FILES_OF_A_COMPACTION = 4;

    @Test
    void aFailedFlushIsReportedWithoutFurtherWrites(@TempDir Path directory) throws Exception {
        CompletableFuture<String> reported = new CompletableFuture<>();
        Path database = directory.resolve("db");
        try (RocksStore store = RocksStore.open(database, SMALL, reported::complete)) {
            delete(database);
            fillMemory(store);

            assertThat(reported.get(20, TimeUnit.SECONDS)).contains("background error", "No such file or directory");
        }
    }

    /** The listener exits the process, and exit would wait forever if the listener ran on a RocksDB thread. */
    @Test
    void aFailedCompactionIsReportedOnAJavaThread(@TempDir Path directory) throws Exception {
        CompletableFuture<String> reported = new CompletableFuture<>();
        Consumer<String> listener =
                error -> reported.complete(Thread.currentThread().getName() + ": " + error);
        try (RocksStore store = RocksStore.open(directory, SMALL, listener)) {
            writeFile(store);
            damageFirstBlocks(directory);
            causeCompaction(store);

            assertThat(reported.get(20, TimeUnit.SECONDS)).contains("storage-errors", "checksum mismatch");
        }
    }

    private static void causeCompaction(RocksStore store) {
        try {
            for (int i = 1; i < FILES_OF_A_COMPACTION; i++) {
                writeFile(store);
            }
        } catch (StorageException e) {
            // A flush that finishes after the failure throws too.
        }
    }

    private static void writeFile(RocksStore store) {
        byte[] value = new byte[1_000];
        new Random(1).nextBytes(value);
        WriteBatchBuffer batch = new WriteBatchBuffer();
        batch.put(new byte[] {'a'}, value);
        // Files with one row each would be moved without being read.
        batch.put(new byte[] {'b'}, value);
        store.write(batch);
        store.flush();
    }

    private static void damageFirstBlocks(Path directory) throws IOException {
        try (DirectoryStream<Path> tables = Files.newDirectoryStream(directory, "*.sst")) {
            for (Path table : tables) {
                try (FileChannel file = FileChannel.open(table, StandardOpenOption.WRITE)) {
                    file.write(ByteBuffer.allocate(100), 100);
                }
            }
        }
    }

    /** Writes enough to make RocksDB flush to a file, after which any further write may fail. */
    private static void fillMemory(RocksStore store) {
        try {
            for (int i = 0; i < 400; i++) {
                WriteBatchBuffer batch = new WriteBatchBuffer();
                batch.put(ByteBuffer.allocate(5).put((byte) 'a').putInt(i).array(), new byte[1_000]);
                store.write(batch);
            }
        } catch (StorageException e) {
            // The first write after the failure throws too.
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }
}
