package dev.store.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.history.Op;
import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the checker which requires that a write succeeds exactly when its client has the permission. */
class AuthorizationCheckerTest {
    private static List<String> problems(Operation... calls) {
        return new AuthorizationChecker("allow", "write").check(List.of(calls)).problems();
    }

    private static Operation allow(long begin, long end, boolean allowed, long revision) {
        return RegisterOps.ok(begin, end, "allow", allowed, null, revision);
    }

    private static Operation write(long begin, long end, long revision) {
        return RegisterOps.ok(begin, end, "write", "v", null, revision);
    }

    private static Operation refused(long begin, long end) {
        return new Operation(
                new Op(begin, begin, 1, OpType.INVOKE, "write", "v", Map.of()),
                new Op(end, end, 1, OpType.FAIL, "write", "v", Map.of("error", "PERMISSION_DENIED: no")));
    }

    private static Operation lost(long begin, boolean allowed) {
        return new Operation(new Op(begin, begin, 1, OpType.INVOKE, "allow", allowed, Map.of()), null);
    }

    @Test
    void writesThatSucceedOnlyWithThePermissionPass() {
        assertThat(problems(
                        write(1, 2, 5),
                        allow(3, 5, false, 7),
                        write(2, 9, 6),
                        refused(4, 8),
                        allow(10, 12, true, 9),
                        refused(11, 14),
                        write(11, 13, 10)))
                .isEmpty();
    }

    @Test
    void aWriteThatSucceedsAfterTheRevocationIsCaught() {
        assertThat(problems(allow(3, 5, false, 7), write(2, 9, 8)))
                .singleElement()
                .asString()
                .startsWith("a write succeeded without the permission");
    }

    @Test
    void aWriteThatIsDeniedDespiteThePermissionIsCaught() {
        assertThat(problems(refused(1, 2)))
                .singleElement()
                .asString()
                .startsWith("a write was denied despite the permission");
        assertThat(problems(allow(3, 5, false, 7), allow(6, 8, true, 9), refused(9, 10)))
                .hasSize(1);
        assertThat(problems(allow(3, 5, false, 7), allow(6, 8, true, 9), refused(7, 10)))
                .isEmpty();
    }

    @Test
    void writesAroundAChangeWithUnknownOutcomeAreNotChecked() {
        assertThat(problems(lost(3, false), refused(4, 5), write(4, 6, 8), allow(7, 9, true, 9), refused(10, 11)))
                .isEmpty();
        assertThat(problems(lost(3, false), allow(7, 9, true, 9), allow(12, 13, true, 12), refused(15, 16)))
                .hasSize(1);
    }
}
