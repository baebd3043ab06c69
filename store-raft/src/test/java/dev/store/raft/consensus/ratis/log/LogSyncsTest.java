package dev.store.raft.consensus.ratis.log;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which failures of the log directory shut a member down. */
class LogSyncsTest {
    @Test
    void directoryThatCannotBeOpenedFailsAVoteButNotAProbe(@TempDir Path directory) {
        LogSyncs syncs = new LogSyncs(directory.resolve("missing"), () -> {
            throw new AssertionError("the log is not needed");
        });

        assertThatThrownBy(syncs::vote).isInstanceOf(IOException.class);
        assertThatCode(syncs::probe).doesNotThrowAnyException();
    }
}
