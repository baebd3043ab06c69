package dev.store.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.run.WorkloadKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Checks that docs/internals/reliability.md lists every workload and fault group. */
class ReliabilityDocTest {
    private static final Path DOCUMENT = Path.of("../docs/internals/reliability.md");

    @Test
    void theDocumentNamesEveryWorkload() throws IOException {
        assertThat(Files.readAllLines(DOCUMENT).stream()
                        .dropWhile(line -> !line.startsWith("| workload |"))
                        .skip(2)
                        .takeWhile(line -> line.startsWith("|"))
                        .map(row -> row.split("`", 3)[1]))
                .containsExactlyElementsOf(Arrays.stream(WorkloadKind.values())
                        .map(WorkloadKind::cliName)
                        .toList());
    }

    @Test
    void theDocumentNamesEveryGroupOfFaults() throws IOException {
        String text = Files.readString(DOCUMENT);

        for (FaultGroup group : FaultGroup.values()) {
            assertThat(text).contains("`" + group.cliName() + "`");
        }
    }
}
