package dev.store.server.configuration.content.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the diff of contents that are expensive to compare. */
class LineDiffTest {
    private static String lines(String prefix) {
        String half = IntStream.range(0, 4_000).mapToObj(i -> prefix + i + "\n").collect(Collectors.joining());
        return "first\n" + half + "middle\n" + half + "last\n";
    }

    @Test
    void contentsThatDifferAlmostEverywhereGetOneChange() {
        LineDiff diff = LineDiff.of("old", lines("a"), "new", lines("b"), 1);

        assertThat(diff.removed()).isEqualTo(8_001);
        assertThat(diff.added()).isEqualTo(8_001);
        assertThat(diff.unified()).contains("@@\n first\n-a0\n").endsWith("+b3999\n last\n");
    }
}
