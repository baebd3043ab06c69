package dev.store.cli.leases;

import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseRevokeRequest;
import dev.store.api.v1.LeaseRevokeResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store lease revoke} command: revoke a lease and delete its keys atomically. */
@Command(name = "revoke", header = "Revoke a lease and delete its keys atomically.")
final class LeaseRevoke extends CallCommand {
    @Parameters(index = "0", paramLabel = "ID", converter = LeaseIdConverter.class, description = "Lease id.")
    long id;

    LeaseRevoke(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setLeaseId(id)
                .build();
        LeaseRevokeResponse response = client.unary(LeaseGrpc.getRevokeMethod(), request);
        long revision = response.getHeader().getRevision();
        if (json()) {
            context.println(new Json()
                    .object()
                    .id("lease_id", id)
                    .field("deleted", response.getDeleted())
                    .field("revision", revision)
                    .endObject()
                    .take());
        } else {
            context.println(
                    "revoked; deleted " + Text.count(response.getDeleted(), "key", "keys") + ", revision " + revision);
        }
        return ExitCode.OK;
    }
}
