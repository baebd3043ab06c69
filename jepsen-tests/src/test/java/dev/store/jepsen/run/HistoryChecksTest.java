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
class HistoryChecksTest {
    private final HistoryRecorder recorder = new HistoryRecorder();
    private final HistoryRecorder.Worker worker = recorder.worker();

    @Test
    void aSavedHistoryGetsTheSameVerdicts(@TempDir Path directory) {
        begin(WorkloadKind.REGISTER);
        worker.invoke("write", "1", Map.of("key", "register/k"));
        worker.ok(null, Map.of("revision", 2L));
        end(
                List.of(new Change(2, "register/k", "1")),
                List.of(new WatchMessage.Created(1), new WatchMessage.Progress(2)));
        recorder.history().writeTo(directory);

        History kept = History.read(directory.resolve("history.edn"));

        assertThat(HistoryChecks.verdicts(kept)).isEqualTo(HistoryChecks.verdicts(recorder.history()));
        assertThat(HistoryChecks.verdicts(kept))
                .filteredOn(verdict -> !verdict.valid())
                .extracting(Verdict::checker)
                .containsExactly("watch w");
        assertThat(Runner.worst(HistoryChecks.verdicts(kept), new ArrayList<>()))
                .isEqualTo(RunResult.Status.VIOLATION);
    }

    @Test
    void membersThatDifferAreAViolation() {
        begin(WorkloadKind.SET);
        worker.invoke("compare-members", null, Map.of());
        worker.fail("members differ", Map.of());

        assertThat(Runner.worst(HistoryChecks.verdicts(withTimeline()), new ArrayList<>()))
                .isEqualTo(RunResult.Status.VIOLATION);
    }

    @Test
    void membersThatWereNotComparedAreNoPass() {
        begin(WorkloadKind.SET);

        assertThat(Runner.worst(HistoryChecks.verdicts(withTimeline()), new ArrayList<>()))
                .isEqualTo(RunResult.Status.INVALID_RUN);
    }

    @Test
    void aHistoryWithARestoreNeedsNoTimeline() {
        begin(WorkloadKind.SET);
        worker.invoke("compare-members", null, Map.of());
        worker.ok(2L, Map.of());
        assertThatThrownBy(() -> HistoryChecks.verdicts(recorder.history())).hasMessageContaining("no timeline");

        worker.invoke("nemesis-restore-snapshot", null, Map.of());
        worker.ok(null, Map.of("saving", 1L, "restored", 2L));

        assertThat(HistoryChecks.verdicts(recorder.history())).hasSize(3).allMatch(Verdict::valid);
    }

    @Test
    void aHistoryOfNoRunIsRefused() {
        assertThatThrownBy(() -> HistoryChecks.verdicts(recorder.history()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void everyWorkloadHasACheck() {
        for (WorkloadKind kind : WorkloadKind.values()) {
            HistoryRecorder fresh = new HistoryRecorder();
            HistoryRecorder.Worker one = fresh.worker();
            one.invoke("run", "", Map.of("key", kind.cliName()));
            one.ok("", Map.of());
            one.invoke("timeline", null, Map.of());
            one.ok(List.of(), Map.of());
            one.invoke("journal", null, Map.of());
            one.ok(List.of(), Map.of());
            one.invoke("compare-members", null, Map.of());
            one.ok(2L, Map.of());

            assertThat(HistoryChecks.verdicts(fresh.history()))
                    .as(kind.cliName())
                    .allMatch(Verdict::valid);
        }
    }

    private void begin(WorkloadKind kind) {
        worker.invoke("run", "", Map.of("key", kind.cliName()));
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
