package dev.store.cli.configuration;

import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewListRulesRequest;
import dev.store.api.v1.ReviewListRulesResponse;
import dev.store.api.v1.ReviewRule;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Origin;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code store config approval rules} command: list the approval rules. */
@Command(name = "rules", header = "List the approval rules.")
final class ConfigApprovalRules extends CallCommand {
    private static final Columns<ReviewRule> COLUMNS = new Columns<ReviewRule>()
            .field((json, rule) ->
                    json.field("group", rule.getGroup()).field("with_references", rule.getWithReferences()))
            .cell(
                    "GROUP",
                    rule -> (rule.getGroup().isEmpty() ? "(all)" : rule.getGroup())
                            + (rule.getWithReferences() || rule.getGroup().isEmpty() ? "" : " (without references)"))
            .time("SINCE", "set_at_ms", ReviewRule::getSetAtMs)
            .text(
                    "WHO",
                    "principal",
                    rule -> Origin.of(rule.getPrincipal(), "", "").principal());

    @Mixin
    final ReadFlags read = new ReadFlags();

    ConfigApprovalRules(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ReviewListRulesResponse response = client.unary(
                ReviewGrpc.getListRulesMethod(),
                ReviewListRulesRequest.newBuilder()
                        .setNamespace(namespace())
                        .setRead(read.options())
                        .build());
        ContentWarnings.fromServer(context, response.getWarningsList());
        Listing<ReviewRule> rules = listing("rules", COLUMNS);
        rules.add(response.getRulesList());
        return rules.print("no approval rules");
    }
}
