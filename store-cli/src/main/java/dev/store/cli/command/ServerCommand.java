package dev.store.cli.command;

import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** A placeholder that lists {@code store server} in the help and in completion. bin/store runs the real command. */
@Command(name = "server", header = "Run a node. See: store server --help")
public class ServerCommand implements Callable<Integer> {
    @Parameters(arity = "0..*", hidden = true)
    List<String> arguments = List.of();

    private final Context context;

    public ServerCommand(Context context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        return ErrorReporter.run(context, false, () -> {
            throw new LocalFailure(
                    "LOCAL_FAILURE",
                    "this command is a separate program, which the client cannot start",
                    "Run it through bin/store.",
                    ExitCode.FAILED);
        });
    }
}
