package dev.store.cli.cluster;

import dev.store.cli.command.Context;
import dev.store.cli.command.ErrorReporter;
import dev.store.cli.command.HelpOption;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** Base class of the commands that manage the local cluster. */
abstract class LocalCommand implements Callable<Integer> {
    final Context context;

    @Mixin
    final LocalOptions local = new LocalOptions();

    @Mixin
    final HelpOption help = new HelpOption();

    LocalCommand(Context context) {
        this.context = context;
    }

    @Override
    public final Integer call() {
        return ErrorReporter.run(context, local.json(), () -> {
            TerminalProgress progress = new TerminalProgress(context);
            try {
                return run(progress);
            } catch (AccessDeniedException e) {
                throw ClusterDirectory.unusable(local.directory(context.environment()), e);
            } finally {
                progress.clear();
            }
        });
    }

    /** Runs the command and returns its exit code. */
    abstract int run(TerminalProgress progress) throws IOException;
}
