package dev.store.cli.leases;

import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseGrantResponse;
import dev.store.api.v1.LeaseGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store lease grant} command: create a lease and print its id. */
@Command(
        name = "grant",
        header = "Create a lease and print its id.",
        footer = {"", "Examples:", "  store lease grant 60s", "  id=$(store lease grant 5m)"})
final class LeaseGrant extends CallCommand {
    @Parameters(
            index = "0",
            paramLabel = "TTL",
            description = "Time to live without a keepalive, 1s to 365d. A bare number means seconds.")
    String ttl = "";

    @Option(
            names = "--id",
            paramLabel = "ID",
            order = 1,
            description = "Lease id to use. Default: chosen by the server.")
    long id;

    LeaseGrant(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setTtlMs(Durations.parseMillis("TTL", ttl))
                .setLeaseId(id)
                .build();
        LeaseGrantResponse response = client.unary(LeaseGrpc.getGrantMethod(), request);
        if (json()) {
            context.println(new Json()
                    .object()
                    .id("lease_id", response.getLeaseId())
                    .field("ttl_ms", response.getTtlMs())
                    .field("revision", response.getHeader().getRevision())
                    .endObject()
                    .take());
        } else {
            context.println(Long.toString(response.getLeaseId()));
        }
        return ExitCode.OK;
    }
}
