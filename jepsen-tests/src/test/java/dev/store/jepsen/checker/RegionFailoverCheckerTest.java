package dev.store.jepsen.checker;

import static dev.store.jepsen.checker.OpBuilder.call;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.history.Operation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the checker of failovers with an outage from time and revision 10 to 50. */
class RegionFailoverCheckerTest {
    private static final String HERE = RegionFailoverChecker.LOCAL + "1";
    private static final String THERE = "10.2.0.1";
    private static final Operation OUTAGE =
            call("outage", "failing", null, 10).ok(50, null, Map.of("from", 10L, "until", 50L));
    private static final Operation LEFT = resolve("failing", 20, THERE);
    private static final Operation RETURNED = resolve("failing", 40, HERE);

    private static Operation resolve(String service, long at, String... addresses) {
        return call("resolve", service, "poller", at).ok(at + 1, List.of(addresses), Map.of("revision", at));
    }

    private static Verdict check(Operation... calls) {
        return RegionFailoverChecker.check(List.of(calls));
    }

    private static void assertViolation(Verdict verdict, String text) {
        assertThat(verdict.status()).isEqualTo(Verdict.Status.INVALID);
        assertThat(verdict.problems()).singleElement().asString().contains(text);
    }

    @Test
    void callersMayLeaveDuringAnOutage() {
        Verdict verdict = check(OUTAGE, resolve("failing", 15), LEFT, resolve("steady", 30, HERE), RETURNED);

        assertThat(verdict.valid()).as("%s", verdict).isTrue();
    }

    @Test
    void callersOfAnotherServiceMustStay() {
        assertViolation(check(OUTAGE, LEFT, resolve("steady", 30, HERE, THERE), RETURNED), "left a healthy region");
    }

    @Test
    void callersMustStayBeforeAndAfterAnOutage() {
        assertViolation(check(resolve("failing", 5, THERE), OUTAGE, LEFT, RETURNED), "left a healthy region");
        assertViolation(check(OUTAGE, LEFT, RETURNED, resolve("failing", 60, THERE)), "left a healthy region");
    }

    @Test
    void aHealthyServiceMustHaveAnAddress() {
        assertViolation(check(OUTAGE, LEFT, resolve("steady", 30), RETURNED), "got no address");
    }

    @Test
    void callersMustFailOver() {
        assertViolation(check(OUTAGE, RETURNED), "did not fail over");
    }

    @Test
    void callersMustReturn() {
        assertViolation(check(OUTAGE, LEFT, resolve("failing", 40, HERE, THERE)), "did not return");
    }

    @Test
    void aHistoryWithoutAnOutageIsInconclusive() {
        assertThat(check(RETURNED).status()).isEqualTo(Verdict.Status.UNKNOWN);
    }
}
