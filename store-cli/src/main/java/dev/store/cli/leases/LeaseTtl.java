package dev.store.cli.leases;

import com.google.protobuf.ByteString;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseTimeToLiveRequest;
import dev.store.api.v1.LeaseTimeToLiveResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store lease ttl} command: show the remaining time to live of a lease. */
@Command(name = "ttl", header = "Show the remaining time to live of a lease.")
final class LeaseTtl extends CallCommand {
    @Parameters(index = "0", paramLabel = "ID", converter = LeaseIdConverter.class, description = "Lease id.")
    long id;

    @Option(names = "--keys", order = 1, description = "Also print the attached keys.")
    boolean keys;

    LeaseTtl(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder()
                .setNamespace(namespace())
                .setLeaseId(id)
                .setKeys(keys)
                .build();
        LeaseTimeToLiveResponse response = client.unary(LeaseGrpc.getTimeToLiveMethod(), request);
        if (json()) {
            Json document = new Json()
                    .object()
                    .id("lease_id", id)
                    .field("granted_ttl_ms", response.getGrantedTtlMs())
                    .field("remaining_ms", response.getRemainingMs())
                    .field("granted_at_ms", response.getGrantedAtMs());
            if (keys) {
                document.array("keys");
                response.getKeysList().forEach(document::element);
                document.endArray();
            }
            context.println(document.endObject().take());
            return ExitCode.OK;
        }
        context.println(Text.duration(response.getRemainingMs()) + " of " + Text.duration(response.getGrantedTtlMs())
                + " left");
        for (ByteString key : response.getKeysList()) {
            context.println(Text.line(key));
        }
        return ExitCode.OK;
    }
}
