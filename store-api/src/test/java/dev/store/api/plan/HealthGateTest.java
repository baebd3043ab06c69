package dev.store.api.plan;

import static dev.store.api.v1.ConfigHealth.CONFIG_HEALTH_CRITICAL;
import static dev.store.api.v1.ConfigHealth.CONFIG_HEALTH_HEALTHY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.configuration.Receipts;
import dev.store.api.plan.HealthGate.Outcome;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigReceipt;
import dev.store.api.v1.ConfigReleaseInstance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the gate's verdicts on a simulated clock. The instance pay/h/1 has the canary version, and two others do not. */
class HealthGateTest {
    private static final String CANARY = "pay/h/1";

    private final Map<String, ConfigReceipt.Builder> rows = new TreeMap<>();
    private long seconds;
    private List<String> silent = List.of();
    private String reason = "";
    private HealthGate gate = gate(true);

    private HealthGate gate(boolean requiresAll) {
        return new HealthGate(
                Duration.ofSeconds(60),
                HealthGate.GRACE,
                requiresAll,
                () -> Duration.ofSeconds(seconds).toNanos());
    }

    @BeforeEach
    void startInstances() {
        start(CANARY, 2);
        start("pay/h/2", 1);
        start("pay/h/3", 1);
    }

    private ConfigReceipt.Builder start(String id, long version) {
        rows.put(
                id,
                ConfigReceipt.newBuilder()
                        .setInstance(ConfigInstance.newBuilder().setId(id))
                        .setMeantVersion(version)
                        .setRunningVersion(version)
                        .setHealth(CONFIG_HEALTH_HEALTHY)
                        .setStreamId(seconds + 1));
        return row(id);
    }

    private ConfigReceipt.Builder row(String id) {
        return Objects.requireNonNull(rows.get(id));
    }

    /** Observes once a second, and returns the first verdict other than WAIT, if there is one. */
    private Outcome during(int duration) {
        for (int i = 0; i < duration; i++) {
            seconds++;
            HealthGate.Verdict verdict = gate.observe(
                    rows.values().stream().map(ConfigReceipt.Builder::build).toList(),
                    row -> row.getMeantVersion() == 2,
                    silent);
            reason = verdict.reason();
            if (verdict.outcome() != Outcome.WAIT) {
                return verdict.outcome();
            }
        }
        return Outcome.WAIT;
    }

    @Test
    void theSoakTimeStartsWhenTheInstanceRunsTheVersion() {
        row(CANARY).setRunningVersion(1);
        assertThat(during(100)).isEqualTo(Outcome.WAIT);
        row(CANARY).setRunningVersion(2);
        assertThat(during(60)).isEqualTo(Outcome.WAIT);
        assertThat(during(1)).isEqualTo(Outcome.PASS);
    }

    @Test
    void anInstanceThatIsCriticalFromTheStartNeverPasses() {
        row(CANARY).setHealth(CONFIG_HEALTH_CRITICAL);
        assertThat(during(200)).isEqualTo(Outcome.WAIT);
        assertThat(reason).isEqualTo(CANARY + " is not healthy");
    }

    @Test
    void aShortFailureFailsTheGateEvenAtTheEndOfTheSoakTime() {
        during(58);
        row(CANARY).setHealth(CONFIG_HEALTH_CRITICAL);
        during(1);
        row(CANARY).setHealth(CONFIG_HEALTH_HEALTHY);
        assertThat(during(10)).isEqualTo(Outcome.FAIL);
    }

    @Test
    void leavingTheRegistryIsAFailure() {
        during(1);
        row(CANARY).clearHealth();
        assertThat(during(11)).isEqualTo(Outcome.FAIL);
        assertThat(reason).endsWith("left the registry");
    }

    @Test
    void troubleThatReachesTheOthersALittleLaterHoldsTheGateUntilAllRecover() {
        during(1);
        row(CANARY).setHealth(CONFIG_HEALTH_CRITICAL);
        during(8);
        rows.values().forEach(row -> row.setHealth(CONFIG_HEALTH_CRITICAL));
        assertThat(during(300)).isEqualTo(Outcome.WAIT);
        assertThat(reason).startsWith("held");
        rows.values().forEach(row -> row.setHealth(CONFIG_HEALTH_HEALTHY));
        assertThat(during(75)).isEqualTo(Outcome.PASS);
    }

    @Test
    void aCanaryThatStaysCriticalAfterTheOthersHaveRecoveredFails() {
        during(1);
        rows.values().forEach(row -> row.setHealth(CONFIG_HEALTH_CRITICAL));
        during(30);
        start("pay/h/2", 1);
        start("pay/h/3", 1);
        assertThat(during(35)).isEqualTo(Outcome.FAIL);
    }

    @Test
    void neitherAFewOthersNorOtherServicesNorOldFailuresExcuseTheCanary() {
        start("web/h/1", 1);
        start("pay/h/4", 1).setHealth(CONFIG_HEALTH_CRITICAL);
        during(1);
        Stream.of(CANARY, "pay/h/2", "web/h/1").forEach(id -> row(id).setHealth(CONFIG_HEALTH_CRITICAL));
        assertThat(during(11)).isEqualTo(Outcome.FAIL);
    }

    @Test
    void oneReconnectionRestartsTheSoakTimeAndTheSecondOneFails() {
        during(50);
        start(CANARY, 2);
        assertThat(during(50)).isEqualTo(Outcome.WAIT);
        start(CANARY, 2);
        assertThat(during(11)).isEqualTo(Outcome.FAIL);
        assertThat(reason).endsWith("keeps restarting");
    }

    /** A process that subscribes before it registers has a name of its own until then, and gets the old version. */
    @Test
    void theNamesOfARestartingInstanceDoNotShareItsFailure() {
        rows.keySet().retainAll(List.of(CANARY));
        during(1);
        Outcome outcome = Outcome.WAIT;
        for (int pid = 100; pid < 120 && outcome == Outcome.WAIT; pid++) {
            rows.clear();
            start("pay/h/pid-" + pid, 1).clearHealth();
            outcome = during(1);
            rows.clear();
            start(CANARY, 2);
            outcome = outcome == Outcome.WAIT ? during(2) : outcome;
        }
        assertThat(outcome).as(reason).isEqualTo(Outcome.FAIL);
        assertThat(reason).isEqualTo(CANARY + " keeps restarting");
    }

    @Test
    void aSubscriberOfASilentMemberHasTimeToMove() {
        during(1);
        rows.remove(CANARY);
        silent = List.of("n2");
        assertThat(during(15)).isEqualTo(Outcome.WAIT);
        start(CANARY, 2);
        assertThat(during(62)).isEqualTo(Outcome.PASS);
    }

    @Test
    void anInstanceThatHasAskedForARestartMayDisappear() {
        during(1);
        row(CANARY).setRunningVersion(1).setFailure(Receipts.NEEDS_RESTART);
        during(1);
        rows.remove(CANARY);
        assertThat(during(100)).isEqualTo(Outcome.WAIT);
        start(CANARY, 2).setHealth(CONFIG_HEALTH_CRITICAL);
        during(20);
        row(CANARY).setHealth(CONFIG_HEALTH_HEALTHY);
        assertThat(during(62)).isEqualTo(Outcome.PASS);
    }

    @Test
    void aNewGateKnowsThatAnExpectedInstanceHasDisappeared() {
        gate = gate(false);
        gate.expect(
                ConfigReleaseInstance.newBuilder().setId(CANARY).setReady(true).build());
        gate.unsettle();
        rows.remove(CANARY);
        assertThat(during(19)).isEqualTo(Outcome.WAIT);
        assertThat(during(2)).isEqualTo(Outcome.FAIL);
    }

    @Test
    void aShortJobAndAStartingInstanceDoNotDisturbTheLastStage() {
        gate = gate(false);
        start("job/h/9", 2).clearHealth();
        start("pay/h/4", 2).clearHealth();
        during(5);
        rows.remove("job/h/9");
        row("pay/h/4").setHealth(CONFIG_HEALTH_CRITICAL);
        assertThat(during(57)).isEqualTo(Outcome.PASS);
    }

    @Test
    void timeInWhichNobodyObservedIsNoSoakTime() {
        during(1);
        seconds += 100;
        assertThat(during(59)).isEqualTo(Outcome.WAIT);
    }
}
