package dev.store.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Tests the generation of the man page from the help texts. */
class ManPageTest {
    @Test
    void describesNestedCommandsWithTheirOptions() {
        String page = ManPage.render(CommandTree.build(new CommandRun().context()), "1.2.3", "2026-01-01");

        assertThat(page).startsWith(".TH STORE 1 2026-01-01 \"Store 1.2.3\"");
        // AssertJ's containsSubsequence takes seconds on a text of this size.
        int position = 0;
        for (String part : List.of(".SS store get\n", "\\-\\-prefix", ".SS store snapshot save\n", "\\-\\-stale")) {
            position = page.indexOf(part, position);
            assertThat(position).as(part).isPositive();
        }
    }

    @Test
    void helpTextIsNotInterpretedAsRoff() {
        CommandSpec command = CommandSpec.create().name("store");
        command.usageMessage().footer(".so 'a\\n' …");

        assertThat(ManPage.render(new CommandLine(command), "1", "2026-01-01"))
                .contains("\n\\&.so \\(aqa\\en\\(aq \\[u2026]\n");
    }
}
