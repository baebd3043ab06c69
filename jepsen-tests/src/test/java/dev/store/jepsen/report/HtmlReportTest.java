package dev.store.jepsen.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.history.History;
import dev.store.jepsen.history.HistoryRecorder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the HTML report of a run. */
class HtmlReportTest {
    private final HistoryRecorder recorder = new HistoryRecorder();

    @Test
    void theReportShowsTheVerdictTheFaultsAndTheOperationsOfAViolation() {
        HistoryRecorder.Worker client = recorder.worker();
        client.invoke("write", "<1>", Map.of("key", "k"));
        client.ok(null, Map.of("revision", 2L));
        client.invoke("read", null, Map.of("key", "k"));
        client.ok("2", Map.of("revision", 2L));
        HistoryRecorder.Worker nemesis = recorder.worker();
        nemesis.invoke("nemesis-kill-leader", null, Map.of());
        nemesis.ok(null, Map.of("proof", "gone"));
        History history = recorder.history();
        List<String> reasons = List.of("linearizable: INVALID\n  key k: no order explains #2 process 0 read");

        Witness witness = Witness.of(history, reasons);
        String page = HtmlReport.html(List.of(new HtmlReport.Section(
                new RunRecord(
                        "register",
                        "kill",
                        "--seed 7",
                        "b1",
                        RunRecord.VIOLATION,
                        1,
                        0,
                        9,
                        Map.of(),
                        reasons,
                        List.of("kill-leader: gone"),
                        RunStatistics.of(history)),
                witness)));

        assertThat(witness.calls()).extracting(call -> call.f()).containsExactly("read");
        assertThat(page)
                .contains("1 violations", "register under kill", "bin/jepsen run --seed 7", "kill-leader, ")
                .contains("class='ok named'")
                .doesNotContain("<1>", "http");
    }

    @Test
    void statisticsCountOnlyClientOperations() {
        HistoryRecorder.Worker client = recorder.worker();
        client.invoke("run", "register", Map.of());
        client.ok(null, Map.of());
        client.invoke("add", 1L, Map.of());
        client.ok(1L, Map.of());
        client.invoke("add", 2L, Map.of());
        client.info("CONNECTION_LOST", Map.of());

        RunStatistics metrics = RunStatistics.of(recorder.history());

        assertThat(metrics.ok()).isEqualTo(1);
        assertThat(metrics.unknown()).isEqualTo(1);
        assertThat(metrics.effectiveFaults()).isZero();
    }
}
