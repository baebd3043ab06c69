package dev.store.cli.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that variables and templates get YAML's numbers as they were written. */
class WrittenNumbersTest {
    @Test
    void onlyNumbersWithAnotherSpellingBecomeStrings() {
        String yaml = "\uFEFFpin: 004217\nall: [0x52, +49, .5, 8080, True, '007', !Ref 01]\n---\n";
        Object values = Map.of("pin", 4217L, "all", List.of(82L, 49L, "0.5", 8080L, true, "007", 1L));

        assertThat(WrittenNumbers.restore(values, yaml))
                .isEqualTo(Map.of("pin", "004217", "all", List.of("0x52", "+49", ".5", 8080L, true, "007", "01")));
    }

    @Test
    void aliasesAndMergeKeysLeadToTheValueThatCounts() {
        String yaml = "a: &a {x: 01, y: 02}\nb: &b {x: 03, z: &z 04}\nc: {y: 05, <<: [*a, *b], w: *z}";
        Object values = Map.of("c", Map.of("x", 1L, "y", 5L, "z", 4L, "w", 4L));

        assertThat(WrittenNumbers.restore(values, yaml))
                .isEqualTo(Map.of("c", Map.of("x", "01", "y", "05", "z", "04", "w", "04")));
    }
}
