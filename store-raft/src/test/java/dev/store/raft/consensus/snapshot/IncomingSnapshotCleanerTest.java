package dev.store.raft.consensus.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link IncomingSnapshotCleaner}. */
class IncomingSnapshotCleanerTest {
    private static final long SECOND = 1_000_000_000L;

    @TempDir
    Path data;

    private Path work = Path.of("");
    private long now = -5 * SECOND;
    private IncomingSnapshotCleaner cleaner = new IncomingSnapshotCleaner(Path.of(""), () -> 0);

    @BeforeEach
    void open() throws IOException {
        work = Files.createDirectories(data.resolve("snapshots-tmp"));
        cleaner = new IncomingSnapshotCleaner(data, () -> now);
    }

    @Test
    void anInterruptedTransferIsDeletedWhenTheNextOneBegins() throws IOException {
        receive("snapshot-a", 10);
        poll();
        receive("snapshot-a", 10);
        poll();
        receive("snapshot-b", 10);
        poll();

        assertThat(work.resolve("snapshot-a")).doesNotExist();
        receive("snapshot-b", 10);
        poll();
        assertThat(work.resolve("snapshot-b")).exists();
    }

    @Test
    void ifTwoTransfersGrewTheNextCheckFindsTheActiveOne() throws IOException {
        receive("snapshot-a", 10);
        receive("snapshot-b", 10);
        poll();
        assertThat(Directories.list(work)).hasSize(2);

        receive("snapshot-b", 10);
        poll();

        assertThat(Directories.list(work)).containsExactly(work.resolve("snapshot-b"));
    }

    @Test
    void aTransferThatStandsStillIsGivenTheTimeThatRatisGivesIt() throws IOException {
        receive("snapshot-a", 10);
        poll();
        now += 30 * SECOND;
        poll();
        assertThat(work.resolve("snapshot-a")).exists();

        now += 30 * SECOND;
        poll();

        assertThat(work.resolve("snapshot-a")).doesNotExist();
    }

    @Test
    void otherFilesInTheDirectoryAreLeftAlone() throws IOException {
        receive("export-1", 10);
        receive("checkpoint-3_9", 10);
        poll();
        now += 1_000 * SECOND;
        receive("snapshot-a", 10);
        poll();

        assertThat(Directories.list(work)).hasSize(3);
    }

    @Test
    void aMissingDirectoryIsIgnored() throws IOException {
        Directories.delete(work);

        poll();

        assertThat(work).doesNotExist();
    }

    private void poll() {
        cleaner.cleanUp();
        now += 2 * SECOND;
    }

    /** Simulates the arrival of a chunk of an SST file. */
    private void receive(String transfer, int bytes) throws IOException {
        Path directory = Files.createDirectories(work.resolve(transfer).resolve("3_9"));
        Files.write(
                directory.resolve("000007.sst"), new byte[bytes], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
