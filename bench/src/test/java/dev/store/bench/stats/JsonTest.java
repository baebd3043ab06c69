package dev.store.bench.stats;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the number format of {@link Json}. */
class JsonTest {
    @Test
    void doublesHaveThreeDecimalsAndNoExponent() {
        assertThat(Json.of(List.of(2.0, 1.23456, 1e-9, 1e12, 7L)))
                .isEqualTo("[2.000, 1.235, 0.000, 1000000000000.000, 7]");
    }

    @Test
    void nonFiniteNumbersAreNull() {
        assertThat(Json.of(Map.of("a", Double.NaN))).isEqualTo("{\"a\": null}");
        assertThat(Json.of(List.of(Double.POSITIVE_INFINITY))).isEqualTo("[null]");
    }
}
