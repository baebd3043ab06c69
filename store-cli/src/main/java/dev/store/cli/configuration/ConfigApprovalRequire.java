package dev.store.cli.configuration;

import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewRuleResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code store config approval require} command: require approval for the changes of a group or namespace. */
@Command(
        name = "require",
        header = "Require approval for the changes of a group or namespace.",
        description =
                "The rule covers entries, canary releases, schemas and retention, and the entries that they use through"
                        + " placeholders and imports. Needs the action manage, for those entries on the whole namespace.")
final class ConfigApprovalRequire extends CallCommand {
    @Mixin
    final ApprovalRuleTarget target = new ApprovalRuleTarget();

    @Option(
            names = "--with-references",
            order = 2,
            description =
                    "Fail without the action manage on the whole namespace, even if the group uses no other entry yet.")
    boolean withReferences;

    @Mixin
    final AllowOption allow = new AllowOption();

    ConfigApprovalRequire(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ReviewRuleResponse response = client.unary(
                ReviewGrpc.getSetRuleMethod(),
                target.request(namespace()).toBuilder()
                        .setWithReferences(withReferences)
                        .addAllAllow(allow.harms)
                        .build());
        ContentWarnings.fromServer(context, response.getWarningsList());

        String references = response.getWithReferences() ? " and the entries that it uses" : "";
        return printConfirmation("approval required for " + target.describe() + references, response.getHeader());
    }
}
