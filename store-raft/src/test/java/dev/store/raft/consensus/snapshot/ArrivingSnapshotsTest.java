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

/** Tests {@link ArrivingSnapshots}. */
class ArrivingSnapshotsTest {
    private static final long SECOND = 1_000_000_000L;

    @TempDir
    Path data;

    private Path work = Path.of("");
    private long now = -5 * SECOND;
    private ArrivingSnapshots arriving = new ArrivingSnapshots(Path.of(""), () -> 0);

    @BeforeEach
    void open() throws IOException {
        work = Files.createDirectories(data.resolve("snapshots-tmp"));
        arriving = new ArrivingSnapshots(data, () -> now);
    }

    @Test
    void whatABrokenTransferLeftGoesWhenTheNextOneBegins() throws IOException {
        receive("snapshot-a", 10);
        look();
        receive("snapshot-a", 10);
        look();
        receive("snapshot-b", 10);
        look();

        assertThat(work.resolve("snapshot-a")).doesNotExist();
        receive("snapshot-b", 10);
        look();
        assertThat(work.resolve("snapshot-b")).exists();
    }

    @Test
    void ofTwoThatGrewSinceTheLastLookTheNextLookTellsWhichOneLives() throws IOException {
        receive("snapshot-a", 10);
        receive("snapshot-b", 10);
        look();
        assertThat(Directories.list(work)).hasSize(2);

        receive("snapshot-b", 10);
        look();

        assertThat(Directories.list(work)).containsExactly(work.resolve("snapshot-b"));
    }

    @Test
    void aTransferThatStandsStillIsGivenTheTimeThatRatisGivesIt() throws IOException {
        receive("snapshot-a", 10);
        look();
        now += 30 * SECOND;
        look();
        assertThat(work.resolve("snapshot-a")).exists();

        now += 30 * SECOND;
        look();

        assertThat(work.resolve("snapshot-a")).doesNotExist();
    }

    @Test
    void whatOthersMakeInTheSameFolderIsLeftAlone() throws IOException {
        receive("export-1", 10);
        receive("checkpoint-3_9", 10);
        look();
        now += 1_000 * SECOND;
        receive("snapshot-a", 10);
        look();

        assertThat(Directories.list(work)).hasSize(3);
    }

    @Test
    void aFolderThatIsNotThereHoldsNothing() throws IOException {
        Directories.delete(work);

        look();

        assertThat(work).doesNotExist();
    }

    private void look() {
        arriving.look();
        now += 2 * SECOND;
    }

    /** Simulates the arrival of a chunk of an SST file. */
    private void receive(String transfer, int bytes) throws IOException {
        Path folder = Files.createDirectories(work.resolve(transfer).resolve("3_9"));
        Files.write(
                folder.resolve("000007.sst"), new byte[bytes], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
