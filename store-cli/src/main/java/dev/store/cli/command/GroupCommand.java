package dev.store.cli.command;

import dev.store.cli.error.ExitCode;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Base class of command groups. Without a subcommand, a group prints its help and exits with a usage error. */
public abstract class GroupCommand implements Callable<Integer> {
    @Mixin
    final HelpOption help = new HelpOption();

    @Spec
    @Nullable
    CommandSpec spec;

    private final Context context;

    protected GroupCommand(Context context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        if (spec != null) {
            spec.commandLine().usage(context.err());
        }
        context.err().flush();
        return ExitCode.USAGE;
    }
}
