package dev.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@link HeapScale}. */
class HeapScaleTest {
    @ParameterizedTest
    @CsvSource({"64, 1", "508, 1", "768, 1", "1020, 2", "4096, 8", "8000000000, 1000"})
    void theFactorCountsWholeDefaultHeaps(long mebibytes, int factor) {
        assertThat(HeapScale.factor(mebibytes << 20)).isEqualTo(factor);
    }

    @ParameterizedTest
    @CsvSource({"64, 8", "127, 8", "188, 4", "247, 2", "455, 1", "508, 1", "4096, 1"})
    void onlyAHeapBelowTheDefaultHasADivisor(long mebibytes, int divisor) {
        assertThat(HeapScale.divisor(mebibytes << 20)).isEqualTo(divisor);
    }
}
