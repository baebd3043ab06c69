package dev.store.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the upper bound on expiry. In these histories, the revision of a write is its time in milliseconds. */
class ExpiryBoundCheckerTest {
    private static final long TTL_MS = 2_000;

    private final List<Operation> calls = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();

    @Test
    void aLeaseMayLastTwoTtlsAndTheTimeToCommit() {
        leader(1, 0, 30_000, 300);
        grant("a", 10_000);
        expire("a", 16_799);

        assertThat(verdict()).hasToString("expiry bound: VALID (checked 1 of 1 leases, 0 of them across an election)");
    }

    @Test
    void aLaterExpiryIsCaughtAlthoughANeighborRenews() {
        leader(1, 0, 30_000, 300);
        grant("a", 10_000);
        grant("neighbor", 10_000);
        for (long at = 11_000; at < 25_000; at += 1_000) {
            calls.add(keepAlive("neighbor", at).ok(at + 10, TTL_MS));
        }
        expire("a", 16_801);
        expire("neighbor", 26_000);

        assertThat(verdict().status()).isEqualTo(Verdict.Status.INVALID);
        assertThat(verdict().problems())
                .singleElement()
                .asString()
                .startsWith("lease a with a TTL of 2.0 s still existed 6.8 s after its last renewal");
    }

    @Test
    void aLeaseThatNeverExpiresIsCaught() {
        leader(1, 0, 30_000, 300);
        grant("a", 10_000);

        assertThat(verdict().status()).isEqualTo(Verdict.Status.INVALID);
    }

    @Test
    void theBoundStartsAtTheResponseToTheLastKeepalive() {
        leader(1, 0, 30_000, 300);
        grant("a", 10_000);
        calls.add(keepAlive("a", 11_000).ok(15_000, TTL_MS));
        expire("a", 21_000);

        assertThat(verdict().valid()).isTrue();
    }

    @Test
    void aKeepaliveWithAnUnknownOutcomeLeavesItsLeaseUnchecked() {
        leader(1, 0, 30_000, 300);
        grant("a", 10_000);
        calls.add(keepAlive("a", 11_000).unknown(11_100));
        expire("a", 29_000);
        grant("b", 10_000);
        expire("b", 12_100);

        assertThat(verdict().valid()).isTrue();
        assertThat(verdict().coverage()).startsWith("checked 1 of 2 leases");
    }

    @Test
    void eachElectionRestartsTheBound() {
        leader(1, 0, 12_000, 300);
        leader(2, 13_000, 19_000, 300);
        leader(4, 20_000, 40_000, 300);
        grant("a", 10_000);
        expire("a", 26_500);

        assertThat(verdict()).hasToString("expiry bound: VALID (checked 1 of 1 leases, 1 of them across an election)");
    }

    @Test
    void aLateExpiryAfterAnElectionIsCaught() {
        leader(1, 0, 12_000, 300);
        leader(2, 13_000, 40_000, 300);
        grant("a", 10_000);
        expire("a", 20_500);

        assertThat(verdict().problems()).singleElement().asString().contains("in term 2");
    }

    @Test
    void aLaterElectionDoesNotExcuseAMissedBound() {
        leader(1, 0, 20_000, 300);
        leader(2, 21_000, 40_000, 300);
        grant("a", 10_000);
        expire("a", 23_000);

        assertThat(verdict().problems()).singleElement().asString().contains("in term 1");
    }

    @Test
    void theTimeToCommitDoesNotPassWhileWritesFail() {
        leader(1, 0, 12_000, 300);
        for (long at = 12_000; at < 60_000; at += 300) {
            calls.add(probe(at).unknown(at + 10));
        }
        leader(1, 60_000, 70_000, 300);
        grant("a", 10_000);
        expire("a", 62_000);

        assertThat(verdict().valid()).isTrue();
    }

    @Test
    void theTimeToCommitGrowsOnASlowMachine() {
        leader(1, 0, 60_000, 2_500);
        grant("a", 10_000);
        expire("a", 35_000);

        assertThat(verdict().valid()).isTrue();
    }

    @Test
    void anExpiryAfterTheLastProbeIsNotChecked() {
        leader(1, 0, 12_000, 300);
        grant("a", 10_000);
        expire("a", 50_000);

        assertThat(verdict().status()).isEqualTo(Verdict.Status.UNKNOWN);
    }

    @Test
    void probesThroughFollowersProveNothing() {
        for (long at = 0; at < 30_000; at += 300) {
            calls.add(probe(at).ok(at + 10, at));
        }
        grant("a", 10_000);
        expire("a", 29_000);

        assertThat(verdict().status()).isEqualTo(Verdict.Status.UNKNOWN);
    }

    /** Adds the probes that the leader of a term acknowledged. */
    private void leader(long term, long fromMs, long untilMs, long everyMs) {
        for (long at = fromMs; at < untilMs; at += everyMs) {
            calls.add(probe(at).ok(at + 10, at, Map.of(ExpiryBoundChecker.LEADER_TERM, term)));
        }
    }

    private static OpBuilder probe(long atMs) {
        return OpBuilder.call(LivenessChecker.PROBE, "", null, atMs);
    }

    private static OpBuilder keepAlive(String key, long atMs) {
        return OpBuilder.call("lease-keepalive", key, null, atMs);
    }

    private void grant(String key, long atMs) {
        calls.add(OpBuilder.call("lease-grant", key, TTL_MS, atMs).ok(atMs + 10, TTL_MS));
        changes.add(new Change(atMs + 20, key, ""));
    }

    private void expire(String key, long atMs) {
        changes.add(new Change(atMs, key, null));
    }

    private Verdict verdict() {
        changes.sort(Comparator.comparingLong(Change::revision));
        return ExpiryBoundChecker.check(calls, new Timeline(changes));
    }
}
