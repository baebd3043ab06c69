package dev.store.cli.configuration;

import dev.store.api.v1.ReviewGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;

/** The {@code store config approval approve} command: approve a change request, which makes its change. */
@Command(
        name = "approve",
        header = "Approve a change request, which makes its change.",
        description = "Needs the actions read and approve, and the permission for the change itself.")
final class ConfigApprovalApprove extends ConfigApprovalDecision {
    ConfigApprovalApprove(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        return decide(client, ReviewGrpc.getApproveMethod());
    }
}
