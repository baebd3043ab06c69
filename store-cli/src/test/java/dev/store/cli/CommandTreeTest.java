package dev.store.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.cli.command.Context;
import dev.store.cli.command.StreamCommand;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;

/** Tests the help, usage errors, suggestions and shell completion of all commands. */
class CommandTreeTest {
    @Test
    void everyCommandHasAHelpThatFitsTheTerminal() {
        List<CommandLine> all = new ArrayList<>();
        collect(CommandTree.build(new CommandRun().context()), all);

        assertThat(all).hasSizeGreaterThan(25);
        for (CommandLine command : all) {
            String name = command.getCommandSpec().qualifiedName();
            if (List.of("store server", "store snapshot restore", "store kubernetes sync")
                    .contains(name)) {
                continue;
            }
            List<String> args = new ArrayList<>(List.of(name.split(" ")));
            args.remove(0);
            args.add("--help");
            CommandRun run = new CommandRun().with("STORE_COLUMNS", "100").run(args.toArray(new String[0]));

            assertThat(run.exitCode()).as(name).isEqualTo(ExitCode.OK);
            assertThat(run.out()).as(name).contains("Usage: " + name);
            assertThat(run.out().lines())
                    .as(name)
                    .allSatisfy(line -> assertThat(line.length()).isLessThanOrEqualTo(110));
            for (ArgSpec argument : command.getCommandSpec().args()) {
                assertThat(argument.hidden() || argument.description().length > 0)
                        .as(name + " " + argument)
                        .isTrue();
            }
        }
    }

    @Test
    void launcherAddsTheStreamingJarsForEveryStreamingCommand() throws IOException {
        List<CommandLine> all = new ArrayList<>();
        collect(CommandTree.build(new CommandRun().context()), all);
        String launcher = Files.readString(Path.of("..", "bin", "store"));
        String named = launcher.lines()
                .filter(line -> line.contains("\"watch \"*"))
                .findFirst()
                .orElseThrow();

        List<String> streaming = all.stream()
                .filter(command -> command.getCommand() instanceof StreamCommand)
                .map(command -> command.getCommandSpec().qualifiedName().substring("store ".length()))
                .toList();
        assertThat(streaming)
                .contains("watch", "lock", "demo", "service register")
                .allSatisfy(name -> assertThat(named).containsAnyOf("\"" + name + "\"", "\"" + name + " \"*"));
    }

    private static void collect(CommandLine command, List<CommandLine> all) {
        all.add(command);
        command.getSubcommands().values().forEach(sub -> collect(sub, all));
    }

    @Test
    void enumArgumentsAreCaseInsensitive() {
        CommandRun run = new CommandRun().run("completion", "BASH");

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.out())
                .isEqualTo(new CommandRun().run("completion", "bash").out());
    }

    @Test
    void helpGroupsAllCommandsByTask() {
        String help = new CommandRun().run("--help").out();

        assertThat(help)
                .containsSubsequence(
                        "Keys:", "  get ", "  del ", "Configuration:", "  config ", "Security:", "  login ");
        assertThat(CommandTree.build(new CommandRun().context())
                        .getSubcommands()
                        .values())
                .allSatisfy(command -> assertThat(help).containsPattern("(?m)^  " + command.getCommandName() + "[ ,]"));
        assertThat(new CommandRun().run("lease", "--help").out())
                .contains("Commands:")
                .doesNotContain("Keys:");
    }

    @Test
    void helpListsSharedOptionsSeparately() {
        assertThat(new CommandRun().run("get", "--help").out())
                .containsSubsequence("Options:", "--prefix", "Connection and output:", "--endpoints", "Examples:");
    }

    @Test
    void aMisspeltCommandOrOptionGetsASuggestion() {
        CommandRun option = new CommandRun().run("get", "k", "--prefxi");

        assertThat(option.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(option.err())
                .contains("--prefxi")
                .contains("Did you mean --prefix?")
                .contains("store get --help");
    }

    @ParameterizedTest
    @CsvSource({
        "wacth, watch",
        "ptu, put",
        "list, range",
        "rm, del",
        "STATUS, status",
        "cluster strat, start",
        "config pubish, publish",
        "snap, snapshot"
    })
    void aMisspeltCommandGetsTheRightSuggestion(String typed, String suggestion) {
        CommandRun run = new CommandRun().run(typed.split(" "));

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("Did you mean " + suggestion + "?");
    }

    @Test
    void usageErrorsQuoteWhatTheUserTyped() {
        assertThat(new CommandRun().run("get", "k", "--rev", "x").err())
                .contains("\"x\" (expected: a whole number)")
                .doesNotContain("long");
        assertThat(new CommandRun().run("get", "-dash").err())
                .contains("Unknown option")
                .contains("put -- before it");
        assertThat(new CommandRun().run("get", "-o", "json").err())
                .startsWith("{\"error\":{\"code\":\"INVALID_ARGUMENT\"");
        assertThat(new CommandRun().with("STORE_ENDPOINTS", " ").run("get", "k").err())
                .contains("STORE_ENDPOINTS: set but empty");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "cluster strat | Unknown command: 'strat'",
                "get a b c | \"c\": too many arguments",
                "get a -o yaml | --output: \"yaml\" (expected: text or json)",
                "range --sort-by foo | --sort-by: \"foo\" (expected: key, version, create, mod or value)",
                "semaphore x --permits 99999999999 | --permits: \"99999999999\" (expected: a whole number of at most 2147483647)",
                "config gray start pay/a --percent x | --percent: \"x\" (expected: a whole number of percent)",
                "cluster kill two | N: \"two\" (expected: a whole number)",
                "completion fish | SHELL: \"fish\" (expected: bash or zsh)",
                "get a --prefix=x | --prefix: \"x\" (expected: true or false)"
            })
    void anInvalidValueIsShownWithTheExpectedOne(String typed, String message) {
        CommandRun run = new CommandRun().run(typed.split(" "));

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).startsWith("store: " + message);
    }

    @Test
    void enumOptionsAreCaseInsensitive() {
        assertThat(new CommandRun().run("version", "--client", "-o", "JSON").out())
                .startsWith("{");
    }

    @Test
    void missingQuotesGetAHint() {
        assertThat(new CommandRun().run("range", "my", "key").err())
                .contains("END: \"key\"")
                .contains("quote a key that contains spaces");
    }

    @Test
    void atFileArgumentsAreNotExpanded(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("body"), "--help");

        assertThat(new CommandRun().run("range", "@" + file, "--bad").err())
                .contains("--bad")
                .doesNotContain("Usage:");
    }

    @Test
    void conventionalVersionAndHelpSpellingsWork() {
        assertThat(new CommandRun().run("--version").out()).startsWith("client ");
        assertThat(new CommandRun().run("-V").exitCode()).isEqualTo(ExitCode.OK);
        assertThat(new CommandRun().run("help").out()).contains("Usage: store").contains("server");
        assertThat(new CommandRun().run("help", "config", "get").out()).contains("Usage: store config get");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1", "40", "54", "100000", "x"})
    void helpWorksAtAnyTerminalWidth(String columns) {
        CommandRun run = new CommandRun().with("STORE_COLUMNS", columns).run("status", "--help");

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).contains("Usage: store status");
    }

    @Test
    void noCommandShowsTheHelpAndFails() {
        CommandRun run = new CommandRun().run();

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("Usage: store [OPTIONS] COMMAND");
        assertThat(run.out()).isEmpty();
    }

    @Test
    void bashCompletesCommandsAndOptions(@TempDir Path directory) throws IOException, InterruptedException {
        Path script = directory.resolve("completion");
        Files.writeString(script, new CommandRun().run("completion", "bash").out());

        assertThat(completions(script, "store", "lea")).contains("lease");
        assertThat(completions(script, "store", "lease", "g")).contains("grant");
        assertThat(completions(script, "store", "get", "--ser")).contains("--serializable");
        assertThat(completions(script, "store", "completion", "z")).contains("zsh");
    }

    private static String completions(Path script, String... words) throws IOException, InterruptedException {
        String line = "source " + script + "; COMP_WORDS=(" + String.join(" ", words) + "); COMP_CWORD="
                + (words.length - 1) + "; _complete_store; echo \"${COMPREPLY[@]}\"";
        Process bash =
                new ProcessBuilder("bash", "-c", line).redirectErrorStream(true).start();
        String output = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(bash.waitFor(20, TimeUnit.SECONDS)).isTrue();
        return output;
    }

    @Test
    void eachCommandIsRegisteredUnderItsName() {
        CommandTree.build(new CommandRun().context())
                .getSubcommands()
                .forEach((word, command) ->
                        assertThat(command.getCommandSpec().names()).contains(word));
    }

    @Test
    void helpSentencesWrapOnlyAtTheTerminalWidth() {
        assertThat(new CommandRun().run("service", "register", "--help").out()).contains("kept alive until Ctrl-C");
    }

    @Test
    void aCommandLineBuildsOnlyItsOwnCommand() {
        Context context = new CommandRun().context();
        List<CommandLine> all = new ArrayList<>();
        collect(CommandTree.build(context), all);

        for (CommandLine command : all.subList(1, all.size())) {
            List<String> words =
                    List.of(command.getCommandSpec().qualifiedName().split(" "));
            CommandLine built = CommandTree.build(context, words.subList(1, words.size()));
            for (String word : words.subList(1, words.size())) {
                assertThat(built.getSubcommands().values())
                        .extracting(CommandLine::getCommandName)
                        .containsOnly(word);
                built = Objects.requireNonNull(built.getSubcommands().get(word));
            }
            assertThat(built.getSubcommands().keySet())
                    .isEqualTo(command.getSubcommands().keySet());
        }
    }

    @Test
    void benchInterfacesTimesEveryCommandOrSaysWhyNot() throws IOException {
        String scripts = Files.readString(Path.of("../bench/src/main/resources/interfaces/commands.txt"));
        List<CommandLine> all = new ArrayList<>();
        collect(CommandTree.build(new CommandRun().context()), all);

        assertThat(all)
                .filteredOn(command -> command.getSubcommands().isEmpty())
                .allSatisfy(command -> {
                    String name = command.getCommandSpec().qualifiedName().substring("store ".length());
                    String group = name.replaceFirst(" [^ ]+$", "");
                    assertThat(scripts)
                            .containsPattern("(?m)^RUN " + name + "( |$)|^#(.*[:,])? (" + name + "|" + group + ")[,.]");
                });
    }
}
