package dev.store.cli.setup;

import dev.store.api.error.ErrorCode;
import dev.store.api.v1.SetupApplyRequest;
import dev.store.api.v1.SetupGrpc;
import dev.store.api.v1.SetupPlanResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.configuration.AllowOption;
import dev.store.cli.configuration.ContentWarnings;
import dev.store.cli.configuration.ProtectionPrompt;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store setup apply} command. */
@Command(
        name = "apply",
        header = "Make the cluster match a file.",
        description =
                "The command validates everything and shows the plan before it writes. It never replaces a change made since the plan.",
        footer = {
            "",
            "Examples:",
            "  store setup apply setup.yaml --dry-run",
            "  store setup apply setup.yaml --prune --yes --context us"
        })
final class SetupApply extends CallCommand {
    @Parameters(index = "0", paramLabel = "FILE", description = "The file, or - for standard input.")
    String file = "";

    @Option(
            names = "--dry-run",
            order = 1,
            description = "Only validate and show the plan. Exit with 8 if it has changes.")
    boolean dryRun;

    @Option(
            names = "--prune",
            order = 2,
            description = "Also delete what the file does not have, in the sections that it has.")
    boolean prune;

    @Option(
            names = {"-y", "--yes"},
            order = 3,
            description = "Apply the plan without asking. Required without a terminal.")
    boolean yes;

    @Option(
            names = "--plan",
            paramLabel = "ID",
            order = 4,
            description = "Fail unless the plan is still the one that a dry run showed with this id.")
    @Nullable
    String expectedPlan;

    @Mixin
    final AllowOption allow = new AllowOption();

    SetupApply(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        SetupFile wanted = SetupFile.read(context, file, SetupCommands.selectedNamespace(this));
        SetupPlanResponse plan = client.unary(
                SetupGrpc.getPlanMethod(),
                wanted.request(prune).addAllAllow(allow.harms).build());
        ContentWarnings.fromServer(context, plan.getWarningsList());
        ChangePrinter printer = new ChangePrinter(context, plan);
        if (expectedPlan != null && !expectedPlan.equals(printer.id()) && plan.getChangesCount() > 0) {
            throw new LocalFailure(
                    ErrorCode.VERSION_CONFLICT.name(),
                    "the file or the cluster has changed since plan " + expectedPlan + " was made",
                    "Nothing was changed. Review the new plan with --dry-run.",
                    ExitCode.CONFLICT);
        }
        try {
            showAndWrite(client, plan, printer);
        } catch (IOException e) {
            // Other commands take a closed pipe for success. Here the plan may not have been applied.
            throw new LocalFailure(
                    "LOCAL_FAILURE", "cannot show the plan or its result: " + e.getMessage(), "", ExitCode.FAILED);
        }
        return dryRun && plan.getChangesCount() > 0 ? ExitCode.DIFFERENT : ExitCode.OK;
    }

    private void showAndWrite(BlockingClient client, SetupPlanResponse plan, ChangePrinter printer) throws IOException {
        if (!json()) {
            printer.print(Enum::name);
            context.println(printer.summary());
        }
        long revision = plan.getHeader().getRevision();
        if (!dryRun && plan.getChangesCount() > 0) {
            ProtectionPrompt.confirmPlan(this, yes, "the cluster at " + client.endpoint());
            SetupApplyRequest request = SetupApplyRequest.newBuilder()
                    .addAllChanges(plan.getChangesList())
                    .addAllAllow(allow.harms)
                    .build();
            revision = client.unary(SetupGrpc.getApplyMethod(), request)
                    .getHeader()
                    .getRevision();
            if (!json()) {
                context.println("applied " + Text.count(plan.getChangesCount(), "change", "changes") + " at revision "
                        + revision);
            }
        }
        if (json()) {
            context.println(printer.fields(new Json().object())
                    .field("plan", printer.id())
                    .field("dry_run", dryRun)
                    .field("revision", revision)
                    .endObject()
                    .take());
        }
    }
}
