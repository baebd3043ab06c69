package dev.store.cli.configuration;

import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewRuleResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code store config approval remove} command: remove an approval rule. */
@Command(
        name = "remove",
        header = "Remove an approval rule.",
        description = "Needs the actions manage and override, and is audited.")
final class ConfigApprovalRemove extends CallCommand {
    @Mixin
    final ApprovalRuleTarget target = new ApprovalRuleTarget();

    ConfigApprovalRemove(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ReviewRuleResponse response = client.unary(ReviewGrpc.getDeleteRuleMethod(), target.request(namespace()));
        ContentWarnings.fromServer(context, response.getWarningsList());
        return printConfirmation("approval rule of " + target.describe() + " removed", response.getHeader());
    }
}
