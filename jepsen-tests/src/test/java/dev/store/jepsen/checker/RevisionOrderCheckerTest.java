package dev.store.jepsen.checker;

import static dev.store.jepsen.checker.RegisterOps.cas;
import static dev.store.jepsen.checker.RegisterOps.mismatch;
import static dev.store.jepsen.checker.RegisterOps.ok;
import static dev.store.jepsen.checker.RegisterOps.read;
import static dev.store.jepsen.checker.RegisterOps.refused;
import static dev.store.jepsen.checker.RegisterOps.unknown;
import static dev.store.jepsen.checker.RegisterOps.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.history.Operation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the checker that compares responses with the timeline of revisions. */
class RevisionOrderCheckerTest {
    private static final Timeline TIMELINE = new Timeline(List.of(
            new Change(2, "k", "a"), new Change(3, "other", "x"), new Change(4, "k", "b"), new Change(5, "k", "c")));

    private static final Operation OTHER = RegisterOps.on("other", write(2, 3, "x", 3));

    private static Verdict check(Operation... calls) {
        return new RevisionOrderChecker().check(List.of(calls), TIMELINE);
    }

    @Test
    void responsesThatTheTimelineExplainsPass() {
        Verdict verdict = check(
                write(0, 1, "a", 2),
                OTHER,
                cas(4, 7, "a", "b", 4),
                unknown(5, "c"),
                read(6, 8, "a", 3),
                mismatch(9, 10, "a", "z", 4),
                ok(11, 12, "local-read", null, "a", 2));

        assertThat(verdict.problems()).isEmpty();
        assertThat(verdict.valid()).isTrue();
    }

    @Test
    void anAcknowledgedWriteThatIsLostIsCaught() {
        assertThat(check(write(0, 1, "a", 2), OTHER, write(4, 5, "b", 4), write(6, 7, "c", 5), write(8, 9, "d", 6))
                        .problems())
                .singleElement()
                .asString()
                .startsWith("an acknowledged write was lost");
    }

    @Test
    void aReadThatDoesNotMatchItsRevisionIsCaught() {
        assertThat(check(write(0, 1, "a", 2), OTHER, write(4, 5, "b", 4), write(6, 7, "c", 5), read(8, 9, "b", 5))
                        .problems())
                .singleElement()
                .asString()
                .startsWith("a read did not return the value at its revision");
    }

    @Test
    void aStaleReadIsCaughtByRealTime() {
        assertThat(check(write(0, 1, "a", 2), OTHER, write(4, 5, "b", 4), write(6, 7, "c", 5), read(8, 9, "b", 4))
                        .problems())
                .singleElement()
                .asString()
                .startsWith("a stale response, older than that of the earlier operation");
    }

    @Test
    void aWriteThatTakesEffectBeforeItsInvocationIsCaught() {
        assertThat(check(write(0, 1, "a", 2), OTHER, read(4, 5, "b", 4), write(6, 7, "b", 4), unknown(3, "c"))
                        .problems())
                .singleElement()
                .asString()
                .startsWith("a write at revision 4 after");
    }

    @Test
    void anUnrequestedChangeIsCaught() {
        assertThat(check(write(0, 1, "a", 2), OTHER, write(4, 5, "b", 4)).problems())
                .containsExactly("a change that no client requested: r5 k=c");
    }

    @Test
    void aRefusedWriteThatTookEffectIsCaught() {
        assertThat(check(write(0, 1, "a", 2), OTHER, write(4, 5, "b", 4), refused(6, 7, "c"))
                        .problems())
                .singleElement()
                .asString()
                .startsWith("a write was rejected but took effect");
    }

    @Test
    void aWriteThatTookEffectTwiceIsCaught() {
        Timeline twice = new Timeline(List.of(new Change(2, "k", "a"), new Change(3, "k", "a")));

        assertThat(new RevisionOrderChecker()
                        .check(List.of(write(0, 1, "a", 2)), twice)
                        .problems())
                .containsExactly("a write took effect twice, the second time as r3 k=a");
    }

    @Test
    void aCompareThatHeldAlthoughItShouldNotIsCaught() {
        assertThat(check(write(0, 1, "a", 2), OTHER, cas(4, 5, "z", "b", 4), unknown(6, "c"))
                        .problems())
                .singleElement()
                .asString()
                .startsWith("a comparison succeeded although the previous value was");
    }
}
