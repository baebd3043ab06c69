package dev.store.cli.configuration;

import dev.store.api.v1.ConfigPlanItem;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code store config compare} command: show how two namespaces differ. */
@Command(
        name = "compare",
        header = "Show how the entries and schemas of two namespaces differ.",
        description = {
            "Lines with + are those of SOURCE, and lines with - those of TARGET. The exit code is 8 if there are"
                    + " differences.",
            "A secret is compared only if --secret names it."
        },
        footer = {
            "",
            "Examples:",
            "  store config compare staging production",
            "  store config compare test:shop live:shop --group pay"
        })
final class ConfigCompare extends CallCommand {
    @Parameters(index = "0", paramLabel = "SOURCE", description = "NAMESPACE or CONTEXT:NAMESPACE.")
    String from = "";

    @Parameters(index = "1", paramLabel = "TARGET", description = "NAMESPACE or CONTEXT:NAMESPACE.")
    String to = "";

    @Mixin
    final ConfigSelection selection = new ConfigSelection();

    ConfigCompare(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        try (ConfigNamespace source = ConfigNamespace.open(this, client, from);
                ConfigNamespace target = ConfigNamespace.open(this, client, to)) {
            ConfigSet wanted = source.read(selection.groupsToRead(), true);
            selection.secrets.forEach(secret -> source.reveal(wanted, secret));
            ChangePlan plan = PlanClient.comparing(
                            context, target, selection.source(wanted).build())
                    .plan();
            if (wanted.groups().isEmpty() && plan.items().isEmpty()) {
                // A drift check with mistyped names would always pass.
                throw new IllegalArgumentException("neither " + from + " nor " + to
                        + " has a selected entry (expected: the names of existing namespaces)");
            }
            print(new PlanPrinter(context, wanted, plan), plan);
            return differences(plan) == 0 ? ExitCode.OK : ExitCode.DIFFERENT;
        }
    }

    private static long differences(ChangePlan plan) {
        return plan.changes().count()
                + plan.ignored().stream().filter(ConfigPlanItem::getDiffers).count();
    }

    private void print(PlanPrinter printer, ChangePlan plan) throws IOException {
        if (json()) {
            context.println(printer.fields(new Json().object())
                    .field("differences", differences(plan))
                    .endObject()
                    .take());
            return;
        }
        printer.print(action -> switch (action) {
            case ACTION_CREATE -> "only in " + from + ":";
            case ACTION_DELETE -> "only in " + to + ":";
            default -> "differs:";
        });
        printer.line(Text.count(differences(plan), "difference", "differences") + ", " + plan.unchanged() + " equal");
    }
}
