package dev.store.cli.contexts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.cli.CommandRun;
import dev.store.cli.error.ExitCode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the {@code store context} commands persist contexts and never print their tokens. */
class ContextCommandsTest {
    @TempDir
    Path directory;

    private CommandRun run(String... line) {
        return new CommandRun().with("XDG_CONFIG_HOME", directory.toString()).run(line);
    }

    @Test
    void aContextIsAddedChangedShownAndRemoved() {
        assertThat(run("context", "add", "prod", "--endpoints", "a:1,b:2", "--ca", "ca.pem")
                        .exitCode())
                .isEqualTo(ExitCode.OK);
        assertThat(run("context", "add", "test", "--endpoints", "c:3", "--token", "very-secret")
                        .exitCode())
                .isEqualTo(ExitCode.OK);
        assertThat(run("context", "add", "prod", "--server-name", "n.member.store")
                        .exitCode())
                .isEqualTo(ExitCode.OK);

        assertThat(run("context", "list").out()).contains("*   prod   a:1,b:2", "test   c:3");
        assertThat(run("context", "show").out())
                .contains("name         prod\n", "server-name  n.member.store\n", "token        none\n")
                .contains("ca           " + Path.of("ca.pem").toAbsolutePath());
        assertThat(run("context", "use", "test").exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run("context", "show", "-o", "json").out())
                .contains("\"name\":\"test\"", "\"token\":true")
                .doesNotContain("very-secret");
        assertThat(run("context", "remove", "test").exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run("context", "show").exitCode()).isEqualTo(ExitCode.NO);
    }

    @Test
    void invalidAndUnknownContextsAreRejected() {
        assertThat(run("context", "add", "a b").err()).contains("context: \"a b\" (expected:");
        assertThat(run("context", "add", "a", "--endpoints", "a:x").exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run("context", "use", "b").exitCode()).isEqualTo(ExitCode.NO);
        assertThat(run("context", "use").exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run("context", "list").err()).contains("no contexts");
    }
}
