package dev.store.server.discovery.registry;

import static dev.store.api.v1.HealthStatus.HEALTH_STATUS_CRITICAL;
import static dev.store.api.v1.HealthStatus.HEALTH_STATUS_PASSING;
import static dev.store.api.v1.HealthStatus.HEALTH_STATUS_WARNING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.Check;
import dev.store.server.discovery.check.CheckOwners;
import dev.store.server.discovery.check.CheckThresholds;
import dev.store.server.discovery.request.CheckId;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.view.CheckStates;
import dev.store.server.discovery.view.PanicThreshold;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests the pure functions of service discovery: the panic threshold, removal rate, check thresholds, check assignment
 * and output throttling.
 */
class DiscoveryRulesTest {
    @Test
    void protectionHasHysteresisAroundItsThreshold() {
        assertThat(PanicThreshold.protects(false, 3, 10, 30)).isFalse();
        assertThat(PanicThreshold.protects(false, 2, 10, 30)).isTrue();
        assertThat(PanicThreshold.protects(true, 3, 10, 30)).isTrue();
        assertThat(PanicThreshold.protects(true, 4, 10, 30)).isFalse();
    }

    @Test
    void protectionNeedsInstancesAndCanBeTurnedOff() {
        assertThat(PanicThreshold.protects(false, 0, 0, 30)).isFalse();
        assertThat(PanicThreshold.protects(false, 0, 3, 0)).isFalse();
        assertThat(PanicThreshold.protects(false, 0, 1, 30)).isTrue();
        assertThat(PanicThreshold.protects(true, 5, 5, 100)).isFalse();
    }

    @Test
    void aTenthOfAServiceIsRemovedInASecondAndAtLeastOne() {
        RemovalBudget budget = new RemovalBudget();

        assertThat(taken(budget, "large", 100, 0)).isEqualTo(10);
        assertThat(taken(budget, "large", 90, 500)).isEqualTo(4);
        assertThat(taken(budget, "small", 3, 0)).isEqualTo(1);
        assertThat(taken(budget, "small", 2, 500)).isZero();
        assertThat(taken(budget, "small", 2, 1_000)).isEqualTo(1);
        assertThat(taken(budget, "small", 1, 60_000)).isEqualTo(1);
    }

    @Test
    void removalsKeepUpWithAnyRateOfFailuresAndLeaveNoBucket() {
        RemovalBudget budget = new RemovalBudget();
        int due = 0;
        for (long ms = 0; ms < 600_000; ms += 250) {
            // 100 instances fail per second, and each stays for a minute before it is due.
            due += 25;
            due -= Math.min(due, taken(budget, "loop", 6_000 + due, ms));
            budget.dropFull(TimeUnit.MILLISECONDS.toNanos(ms));
        }
        assertThat(due).isZero();
        assertThat(budget.size()).isOne();

        budget.dropFull(TimeUnit.SECONDS.toNanos(601));

        assertThat(budget.size()).isZero();
    }

    private static int taken(RemovalBudget budget, String service, int instances, long atMs) {
        int taken = 0;
        while (budget.tryAcquire(service, instances, TimeUnit.MILLISECONDS.toNanos(atMs))) {
            taken++;
        }
        return taken;
    }

    @Test
    void statusChangesOnlyAfterEnoughResultsInARow() {
        CheckThresholds thresholds = new CheckThresholds(
                Check.newBuilder().setSuccesses(2).setFailures(3).build(), HEALTH_STATUS_CRITICAL);

        assertThat(thresholds.after(HEALTH_STATUS_PASSING)).isEqualTo(HEALTH_STATUS_CRITICAL);
        assertThat(thresholds.after(HEALTH_STATUS_PASSING)).isEqualTo(HEALTH_STATUS_PASSING);
        assertThat(thresholds.after(HEALTH_STATUS_CRITICAL)).isEqualTo(HEALTH_STATUS_PASSING);
        assertThat(thresholds.after(HEALTH_STATUS_CRITICAL)).isEqualTo(HEALTH_STATUS_PASSING);
        assertThat(thresholds.after(HEALTH_STATUS_PASSING)).isEqualTo(HEALTH_STATUS_PASSING);
        assertThat(thresholds.after(HEALTH_STATUS_CRITICAL)).isEqualTo(HEALTH_STATUS_PASSING);
        assertThat(thresholds.after(HEALTH_STATUS_CRITICAL)).isEqualTo(HEALTH_STATUS_PASSING);
        assertThat(thresholds.after(HEALTH_STATUS_CRITICAL)).isEqualTo(HEALTH_STATUS_CRITICAL);
        assertThat(thresholds.after(HEALTH_STATUS_WARNING)).isEqualTo(HEALTH_STATUS_WARNING);
    }

    @Test
    void checksAreSpreadEvenlyAndOnlyThoseOfALostMemberMove() {
        Map<String, Integer> shares = new HashMap<>();
        for (int i = 0; i < 3_000; i++) {
            CheckId id = new CheckId("default", new InstanceKey("s", "host", "" + i), "http");
            String owner = CheckOwners.owner(id, List.of("n1", "n2", "n3"));
            String without = CheckOwners.owner(id, List.of("n1", "n3"));
            shares.merge(owner, 1, Integer::sum);
            if (!owner.equals("n2")) {
                assertThat(without).isEqualTo(owner);
            }
            assertThat(CheckOwners.owner(id, List.of("n3", "n2", "n1"))).isEqualTo(owner);
        }
        assertThat(shares)
                .hasSize(3)
                .allSatisfy((member, share) -> assertThat(share).isBetween(850, 1_150));
    }

    @Test
    void outputChangesAreThrottled() {
        long[] now = {0};
        List<String> written = new ArrayList<>();
        CheckOutputThrottle throttle = new CheckOutputThrottle(() -> now[0]);
        CheckId check = new CheckId("default", new InstanceKey("s", "n", "1"), "c");

        assertThat(throttle.mayWrite(check)).isTrue();
        now[0] = TimeUnit.SECONDS.toNanos(29);
        assertThat(throttle.mayWrite(check)).isFalse();
        throttle.defer(check, () -> written.add("older"));
        throttle.defer(check, () -> written.add("newest"));
        assertThat(throttle.due()).isEmpty();
        now[0] = TimeUnit.SECONDS.toNanos(30);
        throttle.due().forEach(Runnable::run);
        assertThat(written).containsExactly("newest");
        assertThat(throttle.mayWrite(check)).isTrue();
    }

    @Test
    void outputIsCutBetweenCharacters() {
        String text = "x".repeat(4_095) + "ä";

        assertThat(CheckStates.truncate(text)).isEqualTo("x".repeat(4_095));
        assertThat(CheckStates.truncate("short")).isEqualTo("short");
    }
}
