package dev.store.bench.stats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** Tests the parsing of a JVM's class histogram. */
class LiveHeapTest {
    @Test
    void theBytesOfAllClassesAreTheLastNumberOfTheTotal() {
        String histogram = """
                4242:
                 num     #instances         #bytes  class name (module)
                -------------------------------------------------------
                   1:         25318        2104576  [B (java.base@17.0.15)
                Total         83427        5262376
                """;

        assertThat(LiveHeap.total(histogram)).isEqualTo(5_262_376);
    }

    @Test
    void errorIncludesTheOutputOfJcmd() {
        assertThatThrownBy(() -> LiveHeap.total("4242:\nNo such process")).hasMessageContaining("No such process");
    }
}
