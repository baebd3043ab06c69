package dev.store.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BackupCostTest {
    @Test
    void theIntervalDependsOnTheDifferencesWithinPairs() {
        // The differences are -1, -2 and -3 %. Student's t for two degrees of freedom is 4.303, and 4.303 / sqrt(3) is
        // 2.48.
        assertThat(BackupCost.difference(new double[] {100, 1_000, 200}, new double[] {99, 980, 194}))
                .isEqualTo("-2.0 ± 2.5 %");
    }

    @Test
    void onePairHasNoInterval() {
        assertThat(BackupCost.difference(new double[] {100}, new double[] {104}))
                .isEqualTo("+4.0 %");
    }
}
