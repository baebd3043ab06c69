package dev.store.server.keys.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests claim lookup and pattern matching in role rules. */
class RoleMappingTest {
    @Test
    @ExtendWith(Seeds.class)
    void patternsMatchAsTheEquivalentRegularExpressionDoes() {
        Random random = new Random(Seeds.orElse(7));
        for (int i = 0; i < 20_000; i++) {
            String pattern = text(random, "ab*");
            String value = text(random, "ab");

            assertThat(RoleMapping.matches(pattern, value))
                    .as("%s on %s", pattern, value)
                    .isEqualTo(value.matches(pattern.replace("*", ".*")));
        }
    }

    @Test
    void claimsAreFoundByDottedPathsWhoseNamesMayContainDots() {
        Claims claims = new Claims(Map.of(
                "kubernetes.io", Map.of("serviceaccount", Map.of("name", "web")),
                "https://example.com/roles", List.of("a", 2L, true, Map.of("x", "y")),
                "scope", "read write"));

        assertThat(claims.values("kubernetes.io.serviceaccount.name")).containsExactly("web");
        assertThat(claims.values("https://example.com/roles")).containsExactly("a", "2", "true");
        assertThat(claims.values("scope")).containsExactly("read", "write");
        assertThat(claims.values("kubernetes.io.serviceaccount")).isEmpty();
        assertThat(claims.values("kubernetes.io.pod.name")).isEmpty();
    }

    @Test
    void aDisplayNameIsOnePrintableLineThatSaysMoreThanTheSubject() {
        for (Object unusable : List.of("a\nb", "x".repeat(129), " ", 7L)) {
            assertThat(RoleMapping.displayName(new Claims(Map.of("name", unusable, "preferred_username", "al")), "1f"))
                    .isEqualTo("al");
        }
        assertThat(RoleMapping.displayName(new Claims(Map.of("email", "a@b.org")), "a@b.org"))
                .isEmpty();
    }

    private static String text(Random random, String letters) {
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(7), 0, letters.length()).forEach(i -> text.append(letters.charAt(i)));
        return text.toString();
    }
}
