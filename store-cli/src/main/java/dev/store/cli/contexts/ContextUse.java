package dev.store.cli.contexts;

import dev.store.cli.command.Context;
import dev.store.cli.command.OfflineCommand;
import dev.store.cli.contextfile.ContextsFile;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store context use} command: set the current context. */
@Command(name = "use", header = "Set the current context.")
final class ContextUse extends OfflineCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "Context name.")
    String name = "";

    @Option(names = "--none", order = 1, description = "Unset the current context.")
    boolean none;

    ContextUse(Context context) {
        super(context);
    }

    @Override
    protected int run() throws IOException {
        if (name.isEmpty() != none) {
            throw new IllegalArgumentException(
                    "context: " + (none ? "a name and --none" : "none") + " (expected: a name, or --none)");
        }
        ContextsFile file = ContextsFile.of(context.environment());
        file.write(file.read().withCurrent(name));
        return ExitCode.OK;
    }
}
