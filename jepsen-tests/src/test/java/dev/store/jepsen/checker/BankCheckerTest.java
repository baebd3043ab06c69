package dev.store.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.history.Operation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that the bank checker accepts valid histories and reports each kind of anomaly. */
class BankCheckerTest {
    private final BankChecker checker = new BankChecker(100);

    @Test
    void balancesThatMakeTheTotalAreGood() {
        assertThat(checker.check(List.of(read(0, 5, 40L, 60L), readAt(2, 5, 40L, 60L), read(4, 6, 30L, 70L)))
                        .problems())
                .isEmpty();
    }

    @Test
    void aRevisionThatWasCompactedMayBeRefused() {
        assertThat(checker.check(List.of(
                                OpBuilder.call("compact", "", 10L, 0).ok(1, 10L),
                                OpBuilder.call("bank-read-at", "", 5L, 2).refused(3, "COMPACTED: revision 5")))
                        .problems())
                .isEmpty();
    }

    @Test
    void moneyFromNowhereIsCaught() {
        caught("the balances sum to 110", read(0, 5, 50L, 60L));
    }

    @Test
    void aBalanceBelowZeroIsCaught() {
        caught("a negative balance", read(0, 5, -10L, 110L));
    }

    @Test
    void differentReadsOfOneRevisionAreCaught() {
        caught("two reads of the same revision", read(0, 5, 40L, 60L), readAt(2, 5, 50L, 50L));
    }

    @Test
    void aCompactionErrorForAnUncompactedRevisionIsCaught() {
        caught(
                "had not been compacted",
                OpBuilder.call("bank-read-at", "", 5L, 2).refused(3, "COMPACTED: revision 5"));
    }

    private void caught(String problem, Operation... calls) {
        assertThat(checker.check(List.of(calls)).problems()).anyMatch(found -> found.contains(problem));
    }

    private static Operation read(long begin, long revision, Long... balances) {
        return OpBuilder.call("bank-read", "", null, begin)
                .ok(begin + 1, List.of(balances), Map.of("revision", revision, "at", revision));
    }

    private static Operation readAt(long begin, long at, Long... balances) {
        return OpBuilder.call("bank-read-at", "", at, begin)
                .ok(begin + 1, List.of(balances), Map.of("revision", at + 3, "at", at));
    }
}
