package dev.store.server.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.SmallHeap;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests a member whose registry memory budget is exhausted. */
@Timeout(300)
@Tag("full")
@Isolated("its child process takes ports from the range of this JVM")
class FullRegistryTest {
    @TempDir
    Path directory;

    @Test
    void aMemberRefusesInstancesThatItHasNoMemoryForAndStartsAgain() throws IOException, InterruptedException {
        String output = SmallHeap.run(FullRegistry.HEAP_MEBIBYTES, FullRegistry.class, directory);
        assertThat(output).containsPattern("taken: \\d{3,}");
    }
}
