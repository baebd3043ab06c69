package dev.store.server.discovery.view;

import static dev.store.server.discovery.view.SimulatedService.FOREVER;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that protection tells turnover from a mass failure. Times are in seconds, and the TTL is 15. */
class TurnoverTest {
    private final SimulatedService service = new SimulatedService();

    @ParameterizedTest
    @CsvSource({"2,4,0", "2,1,0", "1,1,0", "1,6,5", "1,20,0", "1,21,20"})
    void aCrashLoopNeverStartsProtection(int healthy, int period, int life) {
        service.add("real", healthy, 0, 0, FOREVER)
                .add("loop", 40, 1, period, life)
                .runUntil(40 * period + 80);

        assertThat(service.everProtected()).isFalse();
        assertThat(service.snapshot().instances()).hasSize(healthy);
    }

    @ParameterizedTest
    @CsvSource({"30,32", "39,42", "40,100", "20,110"})
    void expiriesThatALeaderChangeHasDelayedAreNoMassFailure(int lost, int elected) {
        service.add("real", 2, 0, 0, FOREVER).add("loop", 40, 1, 1, 0).withoutLeader(lost, elected);

        assertThat(service.runUntil(elected + 20).runUntil(300).everProtected()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0,20,25", "0,20,18", "1,5,6", "2,10,10", "0,6,5"})
    void deploymentsThatKillWithoutDeregisteringNeverStartProtection(int step, int period, int life) {
        service.add("first", 5, 0, step, 600);
        for (int i = 0; i < 6; i++) {
            service.add("v" + i, 5, 600 + i * period, step, i == 5 ? FOREVER : life);
        }

        assertThat(service.runUntil(900).everProtected()).isFalse();
        assertThat(service.snapshot().instances()).hasSize(5);
    }

    @ParameterizedTest
    @CsvSource({"2,5,40,0", "1,9,40,0", "3,8,30,16", "2,20,90,5"})
    void replicasThatCrashInStepNeverStartProtection(int healthy, int replicas, int period, int life) {
        service.add("real", healthy, 0, 0, FOREVER);
        for (int round = 0; round < 5; round++) {
            service.add("bad" + round, replicas, 30 + round * period, 0, life);
        }

        assertThat(service.runUntil(600).everProtected()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1,1,56,75", "2,1,56,75", "4,1,56,130", "1,3,56,75", "2,3,56,110"})
    void aLoopThatRunsOnThroughLeaderChangesNeverStartsProtection(int period, int replicas, int lost, int elected) {
        service.add("real", 2, 0, 0, FOREVER).withoutLeader(lost, elected);
        for (int i = 0; i < replicas; i++) {
            service.add("loop" + i, 160 / period, 1, period, 0);
        }

        assertThat(service.runUntil(300).everProtected()).isFalse();
        assertThat(service.snapshot().instances()).hasSize(2);
    }

    @Test
    void aMassFailureOfALargeServiceStartsProtection() {
        service.add("real", 100, 0, 0, FOREVER).add("cut-off", 503, 0, 0, 200).runUntil(220);
        assertThat(service.covered()).hasSize(503);
    }

    @Test
    void aMuchLaterCrashLoopDoesNotExplainAnEarlyMassFailure() {
        service.add("left", 1, 0, 0, FOREVER).add("new", 1, 20, 0, FOREVER).add("loop", 50, 120, 2, 0);
        for (int i = 0; i < 9; i++) {
            service.add("real" + i, 1, i / 3, 0, 10 + i / 2);
        }

        assertThat(service.runUntil(119).covered()).hasSize(9);
        assertThat(service.runUntil(400).covered()).hasSize(9).doesNotContain("loop");
    }

    @Test
    void aLoopThatBeginsDuringLeaderChangesIsRecognizedByItsLaterCrashes() {
        service.add("real", 2, 0, 0, FOREVER).add("loop", 100, 60, 1, 0).withoutLeader(60, 110);

        assertThat(service.runUntil(130).covered()).isEmpty();
        assertThat(service.runUntil(300).snapshot().instances()).hasSize(2);
    }

    @Test
    void aShortBurstOfCrashesStartsNoProtection() {
        assertThat(service.add("real", 1, 0, 0, FOREVER)
                        .add("loop", 4, 10, 1, 0)
                        .runUntil(120)
                        .everProtected())
                .isFalse();
    }

    @Test
    void aGradualScaleDownStartsNoProtection() {
        assertThat(killOneEvery(30).runUntil(400).everProtected()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1", "3", "5"})
    void aCascadeOfFailuresIsCoveredAsAWhole(int seconds) {
        assertThat(killOneEvery(seconds).runUntil(400).covered()).hasSize(8);
    }

    private SimulatedService killOneEvery(int seconds) {
        for (int i = 0; i < 8; i++) {
            service.add("killed" + i, 1, 0, 0, 100 + i * seconds);
        }
        return service.add("left", 2, 0, 0, FOREVER);
    }

    @ParameterizedTest
    @CsvSource({"1", "2", "4"})
    void aCrashLoopThatStartsDuringAMassFailureCostsNoInstance(int period) {
        service.add("left", 1, 0, 0, FOREVER).add("real", 9, 0, 0, 20).add("loop", 100 / period, 120, period, 0);

        assertThat(service.runUntil(160).covered()).hasSize(9).containsOnly("real");
        assertThat(service.runUntil(400).covered()).hasSize(9).containsOnly("real");
    }

    @Test
    void anEarlierCrashDoesNotHideAMassFailure() {
        service.add("crash", 1, 5, 0, 0).add("real", 8, 10, 0, 50).add("late", 1, 20, 0, 40);

        assertThat(service.runUntil(300).covered()).hasSize(9).doesNotContain("crash");
    }

    @Test
    void oneNewRegistrationDoesNotMakeAnEarlyMassFailureACrashLoop() {
        service.add("left", 1, 0, 0, FOREVER).add("real", 9, 0, 0, 12).add("new", 1, 20, 0, FOREVER);

        assertThat(service.runUntil(600).covered()).hasSize(9);
    }

    @Test
    void aFailureSoonAfterADeploymentCoversOnlyTheNewInstances() {
        service.add("old", 6, 0, 0, 30).add("new", 6, 28, 0, 22);

        assertThat(service.runUntil(70).covered()).hasSize(6).containsOnly("new");
    }

    @ParameterizedTest
    @CsvSource({"0,1,0", "0,5,1", "0,8,0", "0,14,1", "1,8,1"})
    void aFailureWithinATtlOfADeploymentCoversOnlyTheNewInstances(int stable, int life, int survivors) {
        service.add("stable", stable, 0, 0, FOREVER).add("survivor", survivors, 101, 0, FOREVER);
        service.add("old", 5, 0, 0, 97).add("old-b", 5, 0, 0, 100).add("new", 10 - survivors, 101, 0, life);

        assertThat(service.runUntil(135).covered()).hasSize(10 - survivors).containsOnly("new");
        assertThat(service.runUntil(400).covered()).hasSize(10 - survivors).containsOnly("new");
        assertThat(service.runUntil(3_900).snapshot().instances()).hasSize(stable + survivors);
    }

    @ParameterizedTest
    @CsvSource({"2", "5", "9"})
    void aFailureDuringARollingDeploymentCoversTheInstancesThatWereRunning(int deployed) {
        int failure = 104 + 2 * deployed;
        for (int i = 0; i < 10; i++) {
            if (i < deployed) {
                service.add("killed" + i, 1, 0, 0, 100 + 2 * i)
                        .add("new" + i, 1, 101 + 2 * i, 0, failure - 101 - 2 * i);
            } else {
                service.add("old" + i, 1, 0, 0, failure);
            }
        }

        assertThat(service.runUntil(300).covered()).hasSize(10).noneMatch(name -> name.startsWith("killed"));
    }

    @Test
    void blueAndGreenTogetherAreNotTheSizeOfTheService() {
        service.threshold(85).add("blue", 10, 0, 0, 600).add("green", 10, 500, 0, FOREVER);

        assertThat(service.runUntil(700).everProtected()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"10,1,0", "10,4,0", "3,4,0", "10,6,5"})
    void aMassFailureDuringACrashLoopCoversOnlyTheRealInstances(int real, int period, int life) {
        service.add("real", real, 0, 0, 100).add("loop", 240 / period, 1, period, life);

        for (int second = 115; second < 400; second += 37) {
            assertThat(service.runUntil(second).covered()).hasSize(real).containsOnly("real");
            assertThat(service.snapshot().instances()).hasSizeLessThanOrEqualTo(real + 80 / period + 1);
        }
        assertThat(service.snapshot().instances()).hasSize(real);
    }

    @Test
    void theRecordsOfAnEarlierDeploymentAreNeitherCountedNorCovered() {
        service.withoutRemovals().add("blue", 12, 0, 0, 600);
        service.add("green", 5, 500, 0, 1_500).add("green-b", 3, 500, 0, 1_600).add("green-c", 2, 500, 0, FOREVER);

        assertThat(service.runUntil(2_100).everProtected()).isFalse();
        assertThat(service.runUntil(2_120).covered()).hasSize(8).doesNotContain("blue");
    }

    @Test
    void protectionEndsTenPointsAboveTheThresholdAlsoOnAMemberThatHasRestarted() {
        service.add("failed", 8, 0, 0, 100).add("left", 2, 0, 0, FOREVER).add("new", 2, 200, 100, FOREVER);

        assertThat(service.runUntil(199).covered()).hasSize(8);
        assertThat(service.runUntil(299).covered()).hasSize(8);
        assertThat(service.runUntil(300).covered()).isEmpty();
    }

    @Test
    void instancesThatStartedOneByOneAndFailTogetherAreHeldForAnHour() {
        for (int i = 0; i < 10; i++) {
            service.add("real" + i, 1, 2 * i, 0, 25 - 2 * i);
        }

        assertThat(service.runUntil(3_600).covered()).hasSize(10);
        assertThat(service.runUntil(3_710).snapshot().instances()).isEmpty();
    }
}
