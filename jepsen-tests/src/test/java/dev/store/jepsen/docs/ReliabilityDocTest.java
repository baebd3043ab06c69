package dev.store.jepsen.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.run.WorkloadKind;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Checks that docs/internals/reliability.md lists every workload and fault group. */
class ReliabilityDocTest {
    private static final String DOCUMENT = "docs/internals/reliability.md";

    @Test
    void theDocumentNamesEveryWorkload() {
        assertThat(MarkdownTable.rows(DOCUMENT, "workload").keySet())
                .containsExactlyElementsOf(Arrays.stream(WorkloadKind.values())
                        .map(WorkloadKind::cliName)
                        .toList());
    }

    @Test
    void theDocumentNamesEveryGroupOfFaults() {
        String text = String.join("\n", MarkdownTable.lines(DOCUMENT));

        for (FaultGroup group : FaultGroup.values()) {
            assertThat(text).contains("`" + group.cliName() + "`");
        }
    }
}
