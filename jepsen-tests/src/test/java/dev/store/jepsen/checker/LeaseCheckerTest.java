package dev.store.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.history.Operation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the lease checker reports leases that expire early, late or never. */
class LeaseCheckerTest {
    private static List<String> problems(Operation... calls) {
        return new LeaseChecker(Duration.ofMillis(500)).check(List.of(calls)).problems();
    }

    private static Operation grant(long begin, long ttlMs) {
        return RegisterOps.ok(begin, begin + 10, "lease-grant", ttlMs, ttlMs, 1);
    }

    private static Operation keepAlive(long begin, long ttlMs) {
        return RegisterOps.ok(begin, begin + 10, "lease-keepalive", null, ttlMs, 1);
    }

    private static Operation gone(long at) {
        return RegisterOps.ok(at - 1, at, "lease-gone", null, null, 1);
    }

    @Test
    void aLeaseThatLivesItsTimePasses() {
        assertThat(problems(grant(0, 1_000), keepAlive(600, 1_000), gone(1_700)))
                .isEmpty();
    }

    @Test
    void anEarlyExpiryIsCaught() {
        assertThat(problems(grant(0, 1_000), keepAlive(600, 1_000), gone(1_500)))
                .singleElement()
                .asString()
                .startsWith("lease k expired 100 ms early");
    }

    @Test
    void aRenewalThatWasNotAcknowledgedDoesNotCount() {
        assertThat(problems(grant(0, 1_000), keepAlive(600, 0), gone(1_100))).isEmpty();
    }

    @Test
    void aRevokedLeaseMayDisappearImmediately() {
        assertThat(problems(grant(0, 1_000), RegisterOps.ok(20, 30, "lease-revoke", null, null, 2), gone(31)))
                .isEmpty();
    }

    @Test
    void aLeaseThatComesBackIsCaught() {
        assertThat(problems(grant(0, 1_000), gone(1_100), keepAlive(1_200, 1_000)))
                .anySatisfy(problem -> assertThat(problem).contains("was renewed after it had expired"));
    }

    @Test
    void aLeaseThatNeverExpiresIsCaught() {
        assertThat(problems(grant(0, 1_000))).containsExactly("lease k was never seen to expire");
        assertThat(problems(grant(0, 1_000), gone(1_700)))
                .singleElement()
                .asString()
                .contains("190 ms later than its time to live");
    }

    @Test
    void aLeaseMayExpireLateAfterAnOutage() {
        Operation served = RegisterOps.ok(15_000, 15_010, "put", null, null, 2);

        assertThat(problems(grant(0, 1_000), gone(21_000))).isEmpty();
        assertThat(problems(grant(0, 1_000), served, gone(18_000)))
                .singleElement()
                .asString()
                .contains("1490 ms later");
    }
}
