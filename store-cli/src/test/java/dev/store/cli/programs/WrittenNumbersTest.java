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

        assertThat(WrittenNumbers.restore(List.of(values), yaml).getFirst())
                .isEqualTo(Map.of("pin", "004217", "all", List.of("0x52", "+49", ".5", 8080L, true, "007", "01")));
    }

    @Test
    void aliasesAndMergeKeysLeadToTheValueThatCounts() {
        String yaml = "a: &a {x: 01, y: 02}\nb: &b {x: 03, z: &z 04}\nc: {y: 05, <<: [*a, *b], w: *z}";
        Object values = Map.of("c", Map.of("x", 1L, "y", 5L, "z", 4L, "w", 4L));

        assertThat(WrittenNumbers.restore(List.of(values), yaml).getFirst())
                .isEqualTo(Map.of("c", Map.of("x", "01", "y", "05", "z", "04", "w", "04")));
    }

    @Test
    void eachProfileDocumentKeepsItsOwnSpelling() {
        String yaml = "a: 01\nb: 02\n--- ~\n---\nspring.profiles: prod\na: 03\n";
        List<?> documents = WrittenNumbers.restore(
                List.of(Map.of("a", 1L, "b", 2L), Map.of("spring.profiles", "prod", "a", 3L)), yaml);

        assertThat(EntryValues.ofYaml("e", documents, List.of())).contains(Map.of("a", "01", "b", "02"));
        assertThat(EntryValues.ofYaml("e", documents, List.of("prod"))).contains(Map.of("a", "03", "b", "02"));
    }
}
