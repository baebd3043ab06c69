package dev.store.jepsen.checker;

import static dev.store.jepsen.checker.OpBuilder.call;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the checker of copies with a home that is restored to its first state at time 50, and then written again. */
class RegionCopyCheckerTest {
    private static final Map<String, String> FIRST = Map.of("a", "1", "b", "1", "c", "1");
    private static final Map<String, String> LOST = Map.of("a", "2", "b", "2");
    private static final Map<String, String> REJECTED = Map.of("a", "3", "b", "2");
    private static final Map<String, String> LAST = Map.of("a", "4", "b", "1", "c", "1");

    private List<String> copiedInstances = List.of("x");

    private static OpBuilder write(Map<String, String> before, Map<String, String> state, long begin) {
        return call("home-write", "", state, begin).with(Map.of("before", before));
    }

    private static Operation read(long begin, Map<String, String> state) {
        return call("read-copy", "reader", null, begin).ok(begin + 1, state);
    }

    private Verdict check(Operation... reads) {
        List<Operation> calls = new ArrayList<>(List.of(
                write(Map.of(), FIRST, 1).ok(2, null),
                write(FIRST, LOST, 3).unknown(4),
                write(LOST, REJECTED, 5).refused(6, "GRAY_ACTIVE"),
                call("canary", "a", "canary 1", 7).ok(8, null),
                call(Restores.CALL, "", null, 40).ok(55, null, Map.of(Restores.RESTORED, 50_000_000L)),
                write(FIRST, LAST, 60).ok(61, null),
                call("accept", "", null, 70).ok(71, null),
                call("compare-services", "", null, 98).ok(99, List.of(List.of("x"), copiedInstances))));
        calls.addAll(List.of(reads));
        return RegionCopyChecker.check(calls);
    }

    private static void assertViolation(Verdict verdict, String text) {
        assertThat(verdict.status()).isEqualTo(Verdict.Status.INVALID);
        assertThat(verdict.problems()).singleElement().asString().contains(text);
    }

    @Test
    void aCopyMayGoBackAfterARestoredHomeIsAccepted() {
        Verdict verdict = check(read(10, FIRST), read(12, LOST), read(65, LOST), read(80, FIRST), read(90, LAST));

        assertThat(verdict.valid()).as("%s", verdict).isTrue();
    }

    @Test
    void aCopyMustNotGoBackBeforeTheAccept() {
        assertViolation(check(read(10, LOST), read(65, FIRST), read(90, LAST)), "went back");
    }

    @Test
    void aCopyMustNotGoBackTwiceForOneAccept() {
        assertViolation(check(read(10, LOST), read(80, LAST), read(85, FIRST), read(90, LAST)), "went back");
    }

    @Test
    void aWriteToARestoredHomeMustWaitForTheAccept() {
        assertViolation(check(read(10, FIRST), read(65, LAST)), "not accepted");
    }

    @Test
    void aRejectedWriteMustNotBeCopied() {
        assertViolation(check(read(10, REJECTED), read(90, LAST)), "never the newest");
    }

    @Test
    void aCanaryVersionMustNotBeCopied() {
        assertViolation(check(read(10, Map.of("a", "canary 1", "b", "2")), read(90, LAST)), "a canary version");
    }

    @Test
    void halfOfAPublicationIsAViolation() {
        assertViolation(check(read(10, Map.of("a", "2", "b", "1")), read(90, LAST)), "a part of a transaction");
    }

    @Test
    void aMissedDeletionIsAViolation() {
        assertViolation(
                check(read(10, Map.of("a", "2", "b", "2", "c", "1")), read(90, LAST)), "a part of a transaction");
    }

    @Test
    void everyReaderMustConverge() {
        Operation behind = call("read-copy", "subscriber", null, 92).ok(93, LOST);

        assertViolation(check(read(90, LAST), behind), "subscriber did not converge");
    }

    @Test
    void aCopiedServiceMustConverge() {
        copiedInstances = List.of("x", "y");

        assertViolation(check(read(90, LAST)), "service did not converge");
    }

    @Test
    void aHistoryWithoutReadsIsInconclusive() {
        assertThat(check().status()).isEqualTo(Verdict.Status.UNKNOWN);
    }
}
