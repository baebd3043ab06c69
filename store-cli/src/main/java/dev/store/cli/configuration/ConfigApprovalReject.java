package dev.store.cli.configuration;

import dev.store.api.v1.ReviewGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;

/** The {@code store config approval reject} command: reject a change request, or withdraw your own. */
@Command(
        name = "reject",
        header = "Reject a change request, or withdraw your own.",
        description = "Rejecting the request of another principal needs the actions read and approve.")
final class ConfigApprovalReject extends ConfigApprovalDecision {
    ConfigApprovalReject(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        return decide(client, ReviewGrpc.getRejectMethod());
    }
}
