package dev.store.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.history.History;
import dev.store.jepsen.history.HistoryRecorder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the checker which requires that a majority has synced each acknowledged write. */
class MajoritySyncCheckerTest {
    private final HistoryRecorder recorder = new HistoryRecorder();
    private final HistoryRecorder.Worker worker = recorder.worker();

    @Test
    void writesThatAMajorityHadSyncedAreValid() {
        acknowledge(3, "n1", "n3");
        acknowledge(5, "n1", "n2", "n5");

        assertThat(MajoritySyncChecker.check(recorder.history().calls())
                        .orElseThrow()
                        .valid())
                .isTrue();
    }

    @Test
    void aWriteThatHalfOrFewerHadSyncedIsAViolationAlsoInASavedHistory(@TempDir Path directory) {
        acknowledge(3, "n1");
        acknowledge(3);
        acknowledge(4, "n1", "n2");
        recorder.history().writeTo(directory);

        Verdict verdict = MajoritySyncChecker.check(
                        History.read(directory.resolve("history.edn")).calls())
                .orElseThrow();

        assertThat(verdict.problems()).hasSize(3).first().asString().contains("synced on 1 of 3 voters");
    }

    @Test
    void aHistoryWithoutRecordedSyncsGetsNoVerdict() {
        worker.invoke("add", 1L, Map.of());
        worker.ok(1L, Map.of("revision", 2L));

        assertThat(MajoritySyncChecker.check(recorder.history().calls())).isEmpty();
    }

    private void acknowledge(long voters, String... synced) {
        worker.invoke("add", 1L, Map.of());
        worker.ok(1L, Map.of(MajoritySyncChecker.SYNCED_ON, List.of(synced), MajoritySyncChecker.VOTERS, voters));
    }
}
