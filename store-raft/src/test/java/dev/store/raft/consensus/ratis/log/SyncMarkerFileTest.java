package dev.store.raft.consensus.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link SyncMarkerFile}. */
class SyncMarkerFileTest {
    @TempDir
    Path directory;

    @Test
    void entriesThatAreSyncedOneByOneNeedNoMarker() {
        SyncMarkerFile marker = new SyncMarkerFile(directory);
        for (int i = 0; i < 10; i++) {
            marker.beforeSync(i, i + 1);
        }

        assertThat(directory).isEmptyDirectory();
        assertThat(SyncMarkerFile.read(directory)).isEqualTo(SyncMarkerFile.Range.NONE);
    }

    @Test
    void aRangeStaysRecordedUntilTheNextOne() {
        SyncMarkerFile marker = new SyncMarkerFile(directory);
        marker.beforeSync(1_000_000, 1_000_128);
        marker.beforeSync(1_000_128, 1_000_129);
        assertThat(SyncMarkerFile.read(directory)).isEqualTo(new SyncMarkerFile.Range(1_000_000, 1_000_128));

        marker.beforeSync(1_000_129, 1_000_131);

        assertThat(SyncMarkerFile.read(directory)).isEqualTo(new SyncMarkerFile.Range(1_000_129, 1_000_131));
    }

    @Test
    void aTruncatedAndRewrittenRangeIsClearedEvenAfterARestart() {
        new SyncMarkerFile(directory).beforeSync(10, 20);

        new SyncMarkerFile(directory).beforeSync(14, 15);

        assertThat(SyncMarkerFile.read(directory)).isEqualTo(SyncMarkerFile.Range.NONE);
    }

    @Test
    void aTornMarkerIsIgnored() throws IOException {
        new SyncMarkerFile(directory).beforeSync(10, 20);
        Path file = Directories.list(directory).get(0);
        String whole = Files.readString(file);

        Files.writeString(file, whole.replace("10 20", "10 29"));

        assertThat(SyncMarkerFile.read(directory)).isEqualTo(SyncMarkerFile.Range.NONE);
    }
}
