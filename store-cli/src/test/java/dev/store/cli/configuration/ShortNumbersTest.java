package dev.store.cli.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the abbreviation of the long numbers that follow a restore. */
class ShortNumbersTest {
    private static long expand(String given) {
        return ShortNumbers.expand(
                "version",
                given,
                before -> Stream.of(3168702475101L, 3168702475100L, 2L, 1L)
                        .filter(number -> before == 0 || number < before)
                        .limit(2)
                        .toList());
    }

    @Test
    void onlyDotsAbbreviateAndOnlyOneNumberMayMatch() {
        assertThat(expand("..100")).isEqualTo(3168702475100L);
        assertThat(expand("100")).isEqualTo(100);
        assertThatThrownBy(() -> expand("..1")).hasMessageContaining("3168702475101 and 1");
        assertThatThrownBy(() -> expand("..7")).hasMessageContaining("matches nothing");
        assertThatThrownBy(() -> expand("..")).hasMessageContaining("matches nothing");
        assertThatThrownBy(() -> expand("x")).hasMessageContaining("expected: a number");
    }
}
