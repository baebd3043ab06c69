package dev.store.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests how a history is checked across a restore. The snapshot is requested at time 10, and the cluster is lost at
 * time 20.
 */
class RestoresTest {
    private static final long MS = 1_000_000;

    @Test
    void writesAcknowledgedBeforeTheSnapshotMustSurvive() {
        assertThat(problems(add(1, 1, 2), read(30, 31)))
                .singleElement()
                .asString()
                .contains("element 1, acknowledged at #2, is missing");
    }

    @Test
    void writesAcknowledgedAfterTheSnapshotMayBeLost() {
        assertThat(problems(add(1, 12, 13), read(14, 15, 1L), read(30, 31))).isEmpty();
        assertThat(problems(add(1, 12, 13), read(14, 15, 1L), read(30, 31, 1L))).isEmpty();
    }

    @Test
    void writesAcknowledgedAfterTheSnapshotMustLastUntilTheRestore() {
        assertThat(problems(add(1, 12, 13), read(14, 15), read(30, 31))).hasSize(1);
    }

    @Test
    void writesAfterTheRestoreMustSurvive() {
        assertThat(problems(add(1, 30, 31), read(32, 33))).hasSize(1);
    }

    @Test
    void elementsReadAfterTheRestoreMustSurvive() {
        assertThat(problems(add(1, 12, 13), read(30, 31, 1L), read(32, 33))).hasSize(1);
    }

    @Test
    void historyWithoutARestoreIsOneIncarnation() {
        List<Operation> calls = List.of(add(1, 1, 2), read(3, 4, 1L));

        assertThat(Restores.of(calls).incarnations(calls, "read-set")).containsExactly(calls);
    }

    static Operation restore(long saving, long restored, long end) {
        return OpBuilder.call(Restores.CALL, "", null, saving)
                .ok(end, null, Map.of(Restores.SAVING, saving * MS, Restores.RESTORED, restored * MS));
    }

    private static List<String> problems(Operation... calls) {
        List<Operation> all = new ArrayList<>(List.of(calls));
        all.add(restore(10, 20, 25));
        return Restores.of(all).incarnations(all, "read-set").stream()
                .flatMap(incarnation -> new SetFullChecker().check(incarnation).problems().stream())
                .toList();
    }

    private static Operation add(long element, long begin, long end) {
        return OpBuilder.call("add", "", element, begin).ok(end, element);
    }

    private static Operation read(long begin, long end, Long... elements) {
        return OpBuilder.call("read-set", "", null, begin).ok(end, List.of(elements));
    }
}
