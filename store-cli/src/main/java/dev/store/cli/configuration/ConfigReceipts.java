package dev.store.cli.configuration;

import dev.store.api.v1.ConfigReceipt;
import dev.store.api.v1.ConfigReceiptsResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Columns;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * The {@code store config receipts} command: show the rollout status of an entry: which subscriber runs which version.
 */
@Command(
        name = "receipts",
        header = "Show the rollout status of an entry: which subscriber runs which version.",
        description =
                "TARGET is the version that the subscriber should run, SENT the version last sent to it, and RUNNING the"
                        + " version that it has acknowledged. A Nacos client can only tell the version that it has RECEIVED. The command queries all members. The exit code is 1 if a"
                        + " subscriber is behind or a member does not respond.")
final class ConfigReceipts extends CallCommand {

    @Parameters(index = "0", paramLabel = "ENTRY", description = "Entry name, as GROUP/NAME.")
    String entry = "";

    ConfigReceipts(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        RolloutStatus rolloutStatus = new RolloutStatus(client, namespace(), entry);
        ConfigReceiptsResponse response = rolloutStatus.fetch();
        Listing<ConfigReceipt> listing = listing("receipts", columns(response));
        listing.add(response.getReceiptsList());
        listing.print("no subscribers", document -> {
            document.array("silent_members");
            response.getSilentMembersList().forEach(document::element);
            document.endArray().array("rejected_by");
            response.getRejectedByList().forEach(document::element);
            document.endArray();
        });
        if (response.getSilentMembersCount() > 0 && !json()) {
            context.err().println("store: no response from " + String.join(", ", response.getSilentMembersList()));
        }
        if (response.getRejectedByCount() > 0 && !json()) {
            context.err().println("store: " + RolloutStatus.rejected(response));
        }
        return response.getRejectedByCount() == 0
                        && RolloutStatus.behind(response).isEmpty()
                        && response.getSilentMembersCount() == 0
                ? ExitCode.OK
                : ExitCode.NO;
    }

    private static Columns<ConfigReceipt> columns(ConfigReceiptsResponse response) {
        Columns<ConfigReceipt> columns = new Columns<ConfigReceipt>()
                .text("INSTANCE", "instance", receipt -> receipt.getInstance().getId())
                .text("ADDRESS", "address", receipt -> receipt.getInstance().getAddress())
                .text("MEMBER", "member", ConfigReceipt::getMember)
                .number("TARGET", "meant_version", ConfigReceipt::getMeantVersion)
                .number("SENT", "sent_version", ConfigReceipt::getSentVersion);
        if (response.getReceiptsList().stream().anyMatch(ConfigReceipt::hasReceivedVersion)) {
            columns.number("RECEIVED", "received_version", ConfigReceipt::getReceivedVersion)
                    .onlyIf(ConfigReceipt::hasReceivedVersion);
        }
        return columns.number("RUNNING", "running_version", ConfigReceipt::getRunningVersion)
                .field((json, receipt) -> json.field("acknowledged_at_ms", receipt.getAcknowledgedAtMs()))
                .text("HEALTH", "health", receipt -> switch (receipt.getHealth()) {
                    case CONFIG_HEALTH_HEALTHY -> "healthy";
                    case CONFIG_HEALTH_CRITICAL -> "critical";
                    case CONFIG_HEALTH_UNSPECIFIED, UNRECOGNIZED -> "";
                })
                .onlyIf(receipt -> receipt.getHealthValue() != 0)
                .text("FAILURE", "failure", ConfigReceipt::getFailure)
                .flexible();
    }
}
