package dev.store.cli.configuration;

import static dev.store.cli.ScriptedMember.unary;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ConfigGrayResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.cli.CommandRun;
import dev.store.cli.ScriptedMember;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the warnings about content that is valid but probably published by mistake. */
@Timeout(60)
class ContentWarningsTest {
    private static ScriptedMember member;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() throws IOException {
        member = ScriptedMember.start(
                unary(
                        ConfigGrpc.getStartGrayMethod(),
                        request -> ConfigGrayResponse.newBuilder()
                                .addAllWarnings(
                                        request.getDraft().getKey().getGroup().equals("warned")
                                                ? List.of("from the server")
                                                : List.of())
                                .build()),
                unary(ConfigGrpc.getPublishMethod(), request -> {
                    ConfigPublishResponse.Builder response = ConfigPublishResponse.newBuilder();
                    request.getDraftsList()
                            .forEach(draft -> response.addOutcomes(ConfigOutcome.newBuilder()
                                    .setKey(draft.getKey())
                                    .setChanged(true)));
                    return response.build();
                }));
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    private static String warnings(String input, String... arguments) {
        CommandRun run = CommandRun.against(member.endpoint()).withInput(input).run(arguments);
        assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
        return run.err();
    }

    @Test
    void theWarningsOfTheServerArePrinted() {
        assertThat(warnings("a: NO", "config", "gray", "start", "warned/a.yaml", "-", "--percent", "1"))
                .contains("store: warning: from the server");
    }

    @ParameterizedTest
    @ValueSource(strings = {"URL=\"x\"\n", "URL='x'\n", "URL=x # note\n", "export URL=x\n", "URL=x \n"})
    void envSyntaxInPropertiesIsPointedOut(String content) throws IOException {
        Path file = Files.writeString(directory.resolve(".env"), "lower=1\n" + content);

        assertThat(warnings(content, "config", "publish", "g/a.properties", "-"))
                .contains("looks like a .env file");
        assertThat(warnings("", "config", "publish", "g/a", "-f", file.toString(), "--type", "properties"))
                .contains("looks like a .env file");
        assertThat(warnings("", "config", "publish", "g/a", "-f", file.toString(), "--type", "text"))
                .isEmpty();
    }

    @Test
    void ordinaryPropertiesAndPlainEnvFilesGetNoWarning() {
        assertThat(warnings("app.title=\"x\" #1\n", "config", "publish", "g/a.properties", "-"))
                .isEmpty();
        assertThat(warnings("URL=http://h/#top\n", "config", "publish", "g/a.properties", "-"))
                .isEmpty();
    }
}
