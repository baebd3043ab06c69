package dev.store.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.history.Op;
import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the checker which requires that writes succeed while a healthy majority can communicate. Times are in seconds. */
class LivenessCheckerTest {
    private final List<Operation> calls = new ArrayList<>();

    @Test
    void anOutageOfExactlyTheBoundIsValid() {
        probes(OpType.OK, 1, 16, 31);

        assertThat(problems()).isEmpty();
    }

    @Test
    void aLongerOutageIsAViolationThatNamesItsFault() {
        fault("kill-one", true, 0, 1);
        fault("hang-leader-disk", true, 2, 22);
        probes(OpType.OK, 23, 2);
        probes(OpType.INFO, 10, 20);
        probes(OpType.FAIL, 12);

        assertThat(problems()).singleElement().asString().contains("21.0 s from second 2.0", "[hang-leader-disk]");
    }

    @Test
    void outagesAtTheStartAndTheEndOfTheRunAreViolations() {
        probes(OpType.INFO, 1, 40);
        probes(OpType.OK, 20);

        assertThat(problems()).hasSize(2);
    }

    @Test
    void aFaultWithoutAHealthyMajoritySuspendsTheCheckEvenIfSomeWritesSucceed() {
        fault("kill-all", false, 10, 60);
        probes(OpType.OK, 1, 11, 75);

        assertThat(problems()).isEmpty();
    }

    @Test
    void theBoundHoldsBeforeAndAfterAFaultWithoutAHealthyMajority() {
        fault("kill-all", false, 17, 60);
        probes(OpType.OK, 1, 76);

        assertThat(problems()).hasSize(2);
    }

    @Test
    void theTimeAfterTheLastProbeIsNoOutage() {
        probes(OpType.OK, 1);
        fault("kill-all", false, 50, 60);

        assertThat(problems()).isEmpty();
    }

    @Test
    void aHistoryWithoutProbesGetsNoVerdict() {
        fault("kill-one", true, 0, 60);

        assertThat(LivenessChecker.check(calls)).isEmpty();
    }

    private List<String> problems() {
        return LivenessChecker.check(calls).orElseThrow().problems();
    }

    private void probes(OpType outcome, int... ends) {
        for (int end : ends) {
            add(LivenessChecker.PROBE, Map.of(), outcome, end - 1, end);
        }
    }

    private void fault(String name, boolean healthyMajority, int from, int until) {
        add(name, Map.of(LivenessChecker.HEALTHY_MAJORITY, healthyMajority), OpType.OK, from, until);
    }

    private void add(String f, Map<String, Object> fields, OpType outcome, int from, int until) {
        calls.add(new Operation(
                new Op(from, TimeUnit.SECONDS.toNanos(from), calls.size(), OpType.INVOKE, f, null, fields),
                new Op(until, TimeUnit.SECONDS.toNanos(until), calls.size(), outcome, f, null, Map.of())));
    }
}
