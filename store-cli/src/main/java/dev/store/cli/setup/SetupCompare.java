package dev.store.cli.setup;

import dev.store.api.v1.SetupGrpc;
import dev.store.api.v1.SetupPlanResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store setup compare} command. */
@Command(
        name = "compare",
        header = "Show how a file and the cluster differ, or two clusters.",
        description = {
            "Lines with + are those of SOURCE, and lines with - those of the target. The exit code is 8 if there are differences.",
            "A file is compared only in the sections that it has."
        },
        footer = {"", "Examples:", "  store setup compare setup.yaml --context us", "  store setup compare eu us"})
final class SetupCompare extends CallCommand {
    @Parameters(index = "0", paramLabel = "SOURCE", description = "A file, or with TARGET a context.")
    String from = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "TARGET", description = "The context to compare with.")
    @Nullable
    String to;

    SetupCompare(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        String namespace = SetupCommands.selectedNamespace(this);
        if (to == null) {
            return compare(SetupFile.read(context, from, namespace), client, "the cluster");
        }
        if (from.isEmpty() || to.isEmpty() || from.equals(to)) {
            // A drift check with an unset or repeated name would always pass.
            throw new IllegalArgumentException(
                    "SOURCE and TARGET: \"" + from + "\" and \"" + to + "\" (expected: two different contexts)");
        }
        try (BlockingClient source = cluster.clientOfContext(context, from);
                BlockingClient target = cluster.clientOfContext(context, to)) {
            return compare(SetupExport.read(source, namespace), target, to);
        }
    }

    private int compare(SetupFile source, BlockingClient target, String title) throws IOException {
        SetupPlanResponse plan = target.unary(
                SetupGrpc.getPlanMethod(),
                source.request(/* prune= */ true).setCompareOnly(true).build());
        ChangePrinter printer = new ChangePrinter(context, plan);
        if (json()) {
            context.println(printer.fields(new Json().object())
                    .field("differences", plan.getChangesCount())
                    .endObject()
                    .take());
        } else {
            printer.print(action -> switch (action) {
                case create -> "only in " + from + ":";
                case delete -> "only in " + title + ":";
                case update -> "differs:";
            });
            context.println(Text.count(plan.getChangesCount(), "difference", "differences") + ", " + plan.getUnchanged()
                    + " equal");
        }
        return plan.getChangesCount() == 0 ? ExitCode.OK : ExitCode.DIFFERENT;
    }
}
