package dev.store.cli.locks;

import dev.store.api.v1.ListLocksRequest;
import dev.store.api.v1.ListLocksResponse;
import dev.store.api.v1.LockSummary;
import dev.store.api.v1.LocksGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.print.Columns;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code store lock list} command: list the locks and semaphores that are held. */
@Command(name = "list", header = "List the locks and semaphores that are held.")
final class LockList extends CallCommand {
    private static final Columns<LockSummary> COLUMNS = new Columns<LockSummary>()
            .text("LOCK", "name", LockSummary::getName)
            .number("HOLDERS", "holders", LockSummary::getHolderCount)
            .number("WAITERS", "waiters", LockSummary::getWaiterCount)
            .number("PERMITS", "permits", LockSummary::getPermits, n -> n == 0 ? "-" : Long.toString(n))
            .text("FIRST HOLDER", "owner", lock -> lock.getHolder().getOwner())
            .number("TOKEN", "token", lock -> lock.getHolder().getToken());

    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "List only names with this prefix.")
    String prefix = "";

    @Mixin
    final ReadFlags read = new ReadFlags();

    LockList(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        Listing<LockSummary> locks = listing("locks", COLUMNS);
        ListLocksRequest.Builder request = ListLocksRequest.newBuilder()
                .setNamespace(namespace())
                .setReadableOnly(true)
                .setPrefix(prefix)
                .setRead(read.options());
        boolean more = true;
        while (more) {
            ListLocksResponse page = client.unary(LocksGrpc.getListLocksMethod(), request.build());
            locks.add(page.getLocksList());
            more = page.getMore();
            if (more) {
                request.setAfter(page.getLocks(page.getLocksCount() - 1).getName());
            }
        }
        return locks.print("no locks");
    }
}
