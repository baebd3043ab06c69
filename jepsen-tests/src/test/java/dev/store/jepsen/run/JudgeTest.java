package dev.store.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.jepsen.checker.Change;
import dev.store.jepsen.checker.HistoryValues;
import dev.store.jepsen.checker.Verdict;
import dev.store.jepsen.checker.WatchMessage;
import dev.store.jepsen.history.History;
import dev.store.jepsen.history.HistoryRecorder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the checkers of each workload are applied to a history, including a saved one. */
class JudgeTest {
    private final HistoryRecorder recorder = new HistoryRecorder();
    private final HistoryRecorder.Worker worker = recorder.worker();

    @Test
    void aHistoryThatWasKeptIsJudgedAsItWasBefore(@TempDir Path folder) {
        begin(WorkloadKind.REGISTER);
        worker.invoke("write", "1", Map.of("key", "register/k"));
        worker.ok(null, Map.of("revision", 2L));
        end(List.of(new Change(2, "register/k", "1")), List.of(new WatchMessage.Created(1), new WatchMessage.Progress(2)));
        recorder.history().writeTo(folder);

        History kept = History.read(folder.resolve("history.edn"));

        assertThat(Judge.verdicts(kept)).isEqualTo(Judge.verdicts(recorder.history()));
        assertThat(Judge.verdicts(kept))
                .filteredOn(verdict -> !verdict.valid())
                .extracting(Verdict::checker)
                .containsExactly("watch w");
        assertThat(Runner.worst(Judge.verdicts(kept), new ArrayList<>())).isEqualTo(Outcome.Status.VIOLATION);
    }

    @Test
    void membersThatDifferAreAViolation() {
        begin(WorkloadKind.SET);
        worker.invoke("compare-members", null, Map.of());
        worker.fail("members differ", Map.of());

        assertThat(Runner.worst(Judge.verdicts(withTimeline()), new ArrayList<>()))
                .isEqualTo(Outcome.Status.VIOLATION);
    }

    @Test
    void membersThatWereNotComparedAreNoPass() {
        begin(WorkloadKind.SET);

        assertThat(Runner.worst(Judge.verdicts(withTimeline()), new ArrayList<>()))
                .isEqualTo(Outcome.Status.INVALID_RUN);
    }

    @Test
    void whatWasWatchedBeforeARestoreNeedsNoTimeline() {
        begin(WorkloadKind.SET);
        worker.invoke("compare-members", null, Map.of());
        worker.ok(2L, Map.of());
        assertThatThrownBy(() -> Judge.verdicts(recorder.history())).hasMessageContaining("no timeline");

        worker.invoke("nemesis-restore-snapshot", null, Map.of());
        worker.ok(null, Map.of("saving", 1L, "restored", 2L));

        assertThat(Judge.verdicts(recorder.history())).hasSize(3).allMatch(Verdict::valid);
    }

    @Test
    void aHistoryOfNoRunIsRefused() {
        assertThatThrownBy(() -> Judge.verdicts(recorder.history())).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void everyWorkloadHasAJudge() {
        for (WorkloadKind kind : WorkloadKind.values()) {
            HistoryRecorder fresh = new HistoryRecorder();
            HistoryRecorder.Worker one = fresh.worker();
            one.invoke("run", "", Map.of("key", kind.word()));
            one.ok("", Map.of());
            one.invoke("timeline", null, Map.of());
            one.ok(List.of(), Map.of());
            one.invoke("compare-members", null, Map.of());
            one.ok(2L, Map.of());

            assertThat(Judge.verdicts(fresh.history())).as(kind.word()).allMatch(Verdict::valid);
        }
    }

    private void begin(WorkloadKind kind) {
        worker.invoke("run", "", Map.of("key", kind.word()));
        worker.ok("", Map.of());
    }

    private History withTimeline() {
        worker.invoke("timeline", null, Map.of());
        worker.ok(List.of(), Map.of());
        return recorder.history();
    }

    private void end(List<Change> changes, List<WatchMessage> sightings) {
        worker.invoke("watched", "w", Map.of("key", "register/"));
        worker.ok(HistoryValues.write(sightings), Map.of("until", 2L));
        worker.invoke("timeline", null, Map.of());
        worker.ok(HistoryValues.writeChanges(changes), Map.of());
        worker.invoke("compare-members", null, Map.of());
        worker.ok(2L, Map.of());
    }
}
