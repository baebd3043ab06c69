package dev.store.cli.contexts;

import dev.store.cli.command.Context;
import dev.store.cli.command.OfflineCommand;
import dev.store.cli.contextfile.ContextsFile;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store context remove} command: delete a context and its saved token. */
@Command(name = "remove", header = "Delete a context and its saved token.")
final class ContextRemove extends OfflineCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Context name.")
    String name = "";

    ContextRemove(Context context) {
        super(context);
    }

    @Override
    protected int run() throws IOException {
        ContextsFile file = ContextsFile.of(context.environment());
        file.write(file.read().without(name));
        return ExitCode.OK;
    }
}
