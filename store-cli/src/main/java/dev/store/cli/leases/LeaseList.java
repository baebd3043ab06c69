package dev.store.cli.leases;

import dev.store.api.Limits;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseInfo;
import dev.store.api.v1.LeaseListRequest;
import dev.store.api.v1.LeaseListResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Text;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code store lease list} command: list the leases of the namespace. */
@Command(name = "list", header = "List the leases of the namespace.")
final class LeaseList extends CallCommand {
    private static final Columns<LeaseInfo> COLUMNS = new Columns<LeaseInfo>()
            .id("LEASE", "lease_id", LeaseInfo::getLeaseId)
            .number("TTL", "granted_ttl_ms", LeaseInfo::getGrantedTtlMs, Text::duration)
            .number("KEYS", "attached_keys", LeaseInfo::getAttachedKeys);

    @Mixin
    final ReadFlags read = new ReadFlags();

    LeaseList(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        Listing<LeaseInfo> leases = listing("leases", COLUMNS);
        long after = 0;
        boolean more = true;
        while (more) {
            LeaseListResponse page = client.unary(LeaseGrpc.getListMethod(), request(after));
            leases.add(page.getLeasesList());
            more = page.getMore();
            after = more ? page.getLeases(page.getLeasesCount() - 1).getLeaseId() : 0;
        }
        return leases.print("no leases");
    }

    private LeaseListRequest request(long after) {
        return LeaseListRequest.newBuilder()
                .setNamespace(namespace())
                .setRead(read.options())
                .setAfterLeaseId(after)
                .setLimit(Limits.PAGE_ENTRIES)
                .build();
    }
}
