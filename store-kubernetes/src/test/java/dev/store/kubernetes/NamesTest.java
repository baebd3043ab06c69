package dev.store.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the name mappings and the patterns that select services. */
class NamesTest {
    @Test
    void namesThatKubernetesRejectsAreMapped() {
        assertThat(Stream.of("payments", "Order_API.v2", "3ds", "_x_").map(Names::dnsLabel))
                .containsExactly("payments", "order-api-v2", "s-3ds", "x");
        assertThat(Names.dnsLabel("a".repeat(64))).hasSize(63).isNotEqualTo(Names.dnsLabel("a".repeat(65)));
        assertThat(Names.labelValue("1.2+7")).isEqualTo("1.2_7");
    }

    @Test
    void everyNameMapsToAValidOne() {
        Random random = new Random(Long.getLong("store.seed", 1));
        for (int i = 0; i < 2_000; i++) {
            String name = text(random, "aZ9._-:@é ", i % 2 == 0 ? 4 : 128);
            assertThat(Names.dnsLabel(name)).matches("[a-z]([a-z0-9-]{0,61}[a-z0-9])?");
            assertThat(Names.labelValue(name)).matches("\\p{Alnum}([\\w.-]{0,61}\\p{Alnum})?");
        }
    }

    @Test
    void patternsAgreeWithRegularExpressions() {
        Random random = new Random(Long.getLong("store.seed", 1));
        for (int i = 0; i < 5_000; i++) {
            String pattern = text(random, "ab*", 6);
            String name = text(random, "ab", 6);
            assertThat(NamePatterns.anyMatch(List.of(pattern), name))
                    .as("%s on %s", pattern, name)
                    .isEqualTo(name.matches(pattern.replace("*", ".*")));
        }
    }

    private static String text(Random random, String alphabet, int maxLength) {
        return random.ints(1L + random.nextInt(maxLength), 0, alphabet.length())
                .mapToObj(index -> alphabet.substring(index, index + 1))
                .collect(Collectors.joining());
    }
}
