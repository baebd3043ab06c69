package dev.store.cli;

import dev.store.cli.command.Context;
import dev.store.cli.command.ErrorReporter;
import dev.store.cli.command.HelpOption;
import dev.store.cli.error.ExitCode;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code store completion} command: print the shell completion script for bash or zsh. */
@Command(
        name = "completion",
        header = "Print the shell completion script for bash or zsh.",
        footer = {
            "",
            "Examples:",
            "  source <(store completion bash)           for the current shell",
            "  store completion bash > ~/.local/share/bash-completion/completions/store",
            "  source <(store completion zsh)            in ~/.zshrc, for every zsh"
        })
final class CompletionCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "SHELL", description = "${COMPLETION-CANDIDATES}")
    Shell shell = Shell.bash;

    @Mixin
    final HelpOption help = new HelpOption();

    @Spec
    @Nullable
    CommandSpec spec;

    private final Context context;

    CompletionCommand(Context context) {
        this.context = context;
    }

    /** The supported shells. The constant names are the command-line values. */
    enum Shell {
        bash,
        zsh
    }

    @Override
    public Integer call() {
        return ErrorReporter.run(context, false, () -> {
            if (spec != null) {
                // picocli's script works in both shells: under zsh it loads bashcompinit.
                context.print(AutoComplete.bash("store", spec.root().commandLine()));
            }
            return ExitCode.OK;
        });
    }
}
