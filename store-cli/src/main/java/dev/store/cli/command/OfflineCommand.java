package dev.store.cli.command;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base class of the commands that work on local files and do not contact the cluster. */
public abstract class OfflineCommand implements Callable<Integer> {
    public final Context context;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "text",
            order = 103,
            description = "Output format: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    Format output = Format.text;

    @Mixin
    final HelpOption help = new HelpOption();

    protected OfflineCommand(Context context) {
        this.context = context;
    }

    @Override
    public final Integer call() {
        return ErrorReporter.run(context, json(), this::run);
    }

    /** Runs the command and returns its exit code. */
    protected abstract int run() throws IOException;

    public final boolean json() {
        return output == Format.json;
    }
}
