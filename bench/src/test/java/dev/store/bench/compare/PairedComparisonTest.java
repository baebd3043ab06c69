package dev.store.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the factors and the argument checks of {@link PairedComparison}. */
class PairedComparisonTest {
    @Test
    void theFactorIsTakenWithinEachRound() {
        List<String> row = PairedComparison.row("puts", List.of(1000.0, 500.0, 100.0), List.of(1100.0, 400.0, 120.0));

        assertThat(row).containsExactly("puts", "500", "400", "1.10× (0.80–1.20)");
    }

    @Test
    void wrongArgumentsAreRefusedBeforeAClusterStarts() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new PairedComparison(List.of("putt@64"), 1, Duration.ZERO, System.err))
                .withMessageContaining("putt");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new PairedComparison(List.of("put@64"), 0, Duration.ZERO, System.err))
                .withMessageContaining("--rounds");
    }
}
