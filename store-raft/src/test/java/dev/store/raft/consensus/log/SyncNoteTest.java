package dev.store.raft.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link SyncNote}. */
class SyncNoteTest {
    @TempDir
    Path folder;

    @Test
    void entriesThatAreSyncedOneByOneNeedNoNote() {
        SyncNote note = new SyncNote(folder);
        for (int i = 0; i < 10; i++) {
            note.before(i, i + 1);
        }

        assertThat(folder).isEmptyDirectory();
        assertThat(SyncNote.read(folder)).isEqualTo(SyncNote.Range.NONE);
    }

    @Test
    void severalAreNotedUntilTheNextOnes() {
        SyncNote note = new SyncNote(folder);
        note.before(1_000_000, 1_000_128);
        note.before(1_000_128, 1_000_129);
        assertThat(SyncNote.read(folder)).isEqualTo(new SyncNote.Range(1_000_000, 1_000_128));

        note.before(1_000_129, 1_000_131);

        assertThat(SyncNote.read(folder)).isEqualTo(new SyncNote.Range(1_000_129, 1_000_131));
    }

    @Test
    void whatWasCutFromTheLogAndWrittenAnewIsNotedNoMoreAfterARestartToo() {
        new SyncNote(folder).before(10, 20);

        new SyncNote(folder).before(14, 15);

        assertThat(SyncNote.read(folder)).isEqualTo(SyncNote.Range.NONE);
    }

    @Test
    void aNoteThatIsTornSaysNothing() throws IOException {
        new SyncNote(folder).before(10, 20);
        Path file = Directories.list(folder).get(0);
        String whole = Files.readString(file);

        Files.writeString(file, whole.replace("10 20", "10 29"));

        assertThat(SyncNote.read(folder)).isEqualTo(SyncNote.Range.NONE);
    }
}
