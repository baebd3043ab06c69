package dev.store.raft.consensus.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link LogFiles}. */
class LogFilesTest {
    @TempDir
    Path directory;

    @Test
    void aSegmentThatIsClosedMeanwhileIsReadUnderItsNewName() throws IOException {
        segment("log_1-1", 1);
        segment("log_inprogress_2", 2);
        List<Long> read = new ArrayList<>();

        LogFiles.End end = LogFiles.readWhileWritten(directory, 1, entry -> {
            if (read.isEmpty()) {
                assertThat(directory
                                .resolve("log_inprogress_2")
                                .toFile()
                                .renameTo(directory.resolve("log_2-2").toFile()))
                        .isTrue();
            }
            read.add(entry.getIndex());
        });

        assertThat(read).containsExactly(1L, 2L);
        assertThat(end).isEqualTo(new LogFiles.End(3, null));
    }

    private void segment(String name, long index) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "RaftLog1");
        Files.write(file, LogTailRepairTest.record(index), StandardOpenOption.APPEND);
    }
}
