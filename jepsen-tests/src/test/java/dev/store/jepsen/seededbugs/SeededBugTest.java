package dev.store.jepsen.seededbugs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.harness.HarnessException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the source text that each seeded bug replaces still exists in the product. */
class SeededBugTest {
    @ParameterizedTest
    @EnumSource(SeededBug.class)
    void everySeededBugMatchesTheSources(SeededBug bug) throws IOException {
        findPlaces(bug.edits());
    }

    @ParameterizedTest
    @EnumSource(ModelBug.class)
    void everyModelBugMatchesTheSources(ModelBug bug) throws IOException {
        findPlaces(bug.edits());
    }

    private static void findPlaces(List<Edit> edits) throws IOException {
        for (Edit edit : edits) {
            String text = Files.readString(root().resolve(edit.file()));

            assertThat(Patch.apply(edit, text)).isNotEqualTo(text);
        }
    }

    @Test
    void anEditThatDoesNotMatchOnceIsRejected() {
        assertThatThrownBy(() -> Patch.apply(new Edit("A.java", "x", "y"), "a b"))
                .isInstanceOf(HarnessException.class)
                .hasMessageContaining("exactly once");
        assertThatThrownBy(() -> Patch.apply(new Edit("A.java", "x", "y"), "x x"))
                .isInstanceOf(HarnessException.class);
    }

    /** Returns the root of the checkout, which need not be built. */
    private static Path root() {
        Path here = Path.of("").toAbsolutePath();
        return Files.isDirectory(here.resolve("store-raft")) ? here : here.resolveSibling("");
    }
}
