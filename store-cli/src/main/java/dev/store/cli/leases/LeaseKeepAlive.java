package dev.store.cli.leases;

import dev.store.api.client.Lease;
import dev.store.api.client.StoreClient;
import dev.store.api.error.GrpcErrors;
import dev.store.cli.command.Context;
import dev.store.cli.command.StreamCommand;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store lease keep-alive} command: keep a lease alive until Ctrl-C (exit code 130). */
@Command(
        name = "keep-alive",
        header = "Keep a lease alive until Ctrl-C (exit code 130).",
        description = "Ctrl-C does not revoke the lease; it expires after its TTL. The exit code is 1 if the lease has"
                + " expired or was revoked.",
        footer = {"", "Examples:", "  store lease keep-alive 1234", "  store lease keep-alive 1234 --once"})
final class LeaseKeepAlive extends StreamCommand {
    @Parameters(index = "0", paramLabel = "ID", converter = LeaseIdConverter.class, description = "Lease id.")
    long id;

    @Option(names = "--once", order = 1, description = "Renew the lease once and exit.")
    boolean once;

    LeaseKeepAlive(Context context) {
        super(context);
    }

    @Override
    protected int run(StoreClient client) throws IOException {
        try {
            Lease lease = client.leases().keepAlive(id).join();
            print(lease);
            if (once) {
                lease.letGo();
                return ExitCode.OK;
            }
            throw lease.lost().join();
        } catch (CompletionException e) {
            throw GrpcErrors.fromGrpc(e);
        }
    }

    private void print(Lease lease) throws IOException {
        if (cluster.json()) {
            context.println(new Json()
                    .object()
                    .id("lease_id", id)
                    .field("ttl_ms", lease.ttl().toMillis())
                    .endObject()
                    .take());
        } else {
            context.println("lease " + id + " renewed, expires "
                    + Text.duration(lease.ttl().toMillis()) + " from now");
        }
        context.out().flush();
    }
}
