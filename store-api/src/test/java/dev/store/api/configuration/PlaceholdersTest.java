package dev.store.api.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.configuration.Placeholders.Reference;
import dev.store.seeds.Cases;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the search for placeholders. */
class PlaceholdersTest {
    @Test
    void findsWhatTheServerReplaces() {
        assertThat(Placeholders.in("${a/b} ${HOME} $${c/d} $$${e/f:x.y[0]} ${g/h/i} ${j:k/l} ${m/n:/p/0} ${q/r:s"))
                .containsExactly(
                        new Reference("a/b", null), new Reference("e/f", "x.y[0]"), new Reference("m/n", "/p/0"));
    }

    @Test
    void anyTextGivesOnlyPlaceholdersThatItContains() {
        List<String> parts = List.of("$", "${", "}", "a/b", ":", "/", "k", "\n", "${a/b");
        Cases.check(
                2_000,
                List.of("$".repeat(900_000), "${a/b:".repeat(150_000)),
                random -> String.join("", Cases.listOf(random, 20, () -> Cases.oneOf(random, parts))),
                text -> {
                    for (Reference found : Placeholders.in(text)) {
                        assertThat(text)
                                .contains("${" + found.entry() + (found.key() == null ? "" : ":" + found.key()) + "}");
                    }
                });
    }
}
