package dev.store.jepsen.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the recording of histories, and their EDN and JSON files. */
class HistoryTest {
    @Test
    void ednRoundTrips(@TempDir Path directory) {
        HistoryRecorder recorder = new HistoryRecorder();
        HistoryRecorder.Worker worker = recorder.worker();
        worker.invoke("cas", List.of("a \"b\"\n", "c\\d"), Map.of("key", "k1"));
        worker.fail("compare-failed", Map.of("revision", 7L));
        worker.invoke("read", null, Map.of("key", "k1"));
        worker.ok("x", Map.of("revision", 8L, "node", "n2"));
        History history = recorder.history();

        history.writeTo(directory);

        assertThat(History.read(directory.resolve("history.edn"))).isEqualTo(history);
    }

    @Test
    void linesHaveJepsensForm(@TempDir Path directory) throws Exception {
        History history = new History(List.of(
                new Op(0, 5, 3, OpType.INVOKE, "write", "v", Map.of("key", "k")),
                new Op(1, 9, 3, OpType.OK, "write", null, Map.of("revision", 2L))));

        history.writeTo(directory);

        assertThat(Files.readAllLines(directory.resolve("history.edn")))
                .containsExactly(
                        "{:process 3, :type :invoke, :f :write, :value \"v\", :time 5, :index 0, :key \"k\"}",
                        "{:process 3, :type :ok, :f :write, :value nil, :time 9, :index 1, :revision 2}");
        assertThat(Files.readAllLines(directory.resolve("history.json")))
                .containsExactly(
                        "{\"process\":3,\"type\":\"invoke\",\"f\":\"write\",\"value\":\"v\",\"time\":5,\"index\":0,"
                                + "\"key\":\"k\"}",
                        "{\"process\":3,\"type\":\"ok\",\"f\":\"write\",\"value\":null,\"time\":9,\"index\":1,"
                                + "\"revision\":2}");
    }

    @Test
    void aProcessIsRetiredAfterAnUnknownOutcome() {
        HistoryRecorder recorder = new HistoryRecorder();
        HistoryRecorder.Worker worker = recorder.worker();
        worker.invoke("write", "a", Map.of());
        worker.info("timeout", Map.of());
        worker.invoke("write", "b", Map.of());
        worker.ok(null, Map.of());

        List<Operation> calls = recorder.history().calls();

        assertThat(calls).extracting(Operation::outcome).containsExactly(OpType.INFO, OpType.OK);
        assertThat(calls.get(0).begin().process())
                .isNotEqualTo(calls.get(1).begin().process());
        assertThat(calls.get(0).endIndex()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void historiesOfOneRunShareClockProcessNumbersAndFaults() {
        HistoryRecorder all = new HistoryRecorder();
        HistoryRecorder first = all.child();
        HistoryRecorder second = all.child();
        first.worker().invoke("write", "a", Map.of());
        all.worker().invoke("nemesis-kill-one", null, Map.of());
        second.worker().invoke("write", "b", Map.of());

        assertThat(first.history().calls()).extracting(Operation::f).containsExactly("write", "nemesis-kill-one");
        assertThat(second.history().calls()).extracting(Operation::f).containsExactly("nemesis-kill-one", "write");
        assertThat(Stream.of(first, second)
                        .flatMap(part -> part.history().calls().stream())
                        .map(call -> call.begin().process())
                        .distinct())
                .hasSize(3);
    }

    @Test
    void anOperationWithoutACompletionHasAnUnknownOutcome() {
        HistoryRecorder recorder = new HistoryRecorder();
        recorder.worker().invoke("write", "a", Map.of());

        assertThat(recorder.history().calls())
                .singleElement()
                .extracting(Operation::outcome)
                .isEqualTo(OpType.INFO);
    }

    @Test
    void malformedInputIsRejectedWithItsPosition(@TempDir Path directory) throws Exception {
        Path edn = directory.resolve("history.edn");
        Files.writeString(edn, "{:process 1, :type :went, :f :read, :value nil, :time 0, :index 0}\n");

        assertThatThrownBy(() -> History.read(edn))
                .hasMessageContaining(":went")
                .hasMessageContaining("expected");
        assertThatThrownBy(() -> Edn.read("{:a 1")).hasMessageContaining("end of input at 5");
        assertThatThrownBy(() -> Edn.read("[1 2] 3")).hasMessageContaining("expected: end of input");
    }
}
