package dev.store.cli.locks;

import dev.store.api.v1.DescribeLockRequest;
import dev.store.api.v1.DescribeLockResponse;
import dev.store.api.v1.LockHolder;
import dev.store.api.v1.LockMode;
import dev.store.api.v1.LockWaiter;
import dev.store.api.v1.LocksGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Json;
import dev.store.cli.print.Origin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code store lock show} command: show the holders and waiters of a lock, in queue order. */
@Command(name = "show", header = "Show the holders and waiters of a lock, in queue order.")
final class LockShow extends CallCommand {
    private static final Columns<Claim> COLUMNS = new Columns<Claim>()
            .cell("STATE", claim -> claim.held ? "holds" : "waits")
            .text("OWNER", "owner", claim -> claim.holder.getOwner())
            .flexible()
            .text("MODE", "mode", claim -> mode(claim.holder.getMode()))
            .time("SINCE", "since_ms", claim -> claim.holder.getSinceMs())
            .id("LEASE", "lease_id", claim -> claim.holder.getLeaseId())
            .field(LockShow::granted)
            .cell("TOKEN", claim -> Long.toString(claim.holder.getToken()))
            .onlyIf(Claim::held)
            .rightAligned()
            .field((json, claim) ->
                    claim.origin().fields(json.field("principal", claim.origin().principal())))
            .cell("FROM", claim -> claim.origin().from());

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the lock, semaphore or election.")
    String name = "";

    @Mixin
    final ReadFlags read = new ReadFlags();

    LockShow(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        DescribeLockResponse response = client.unary(
                LocksGrpc.getDescribeLockMethod(),
                DescribeLockRequest.newBuilder()
                        .setNamespace(namespace())
                        .setName(name)
                        .setRead(read.options())
                        .build());
        Listing<Claim> claims = listing("holders", COLUMNS);
        response.getHoldersList().forEach(holder -> claims.add(List.of(new Claim(true, holder))));
        List<Claim> waiting = new ArrayList<>();
        response.getWaitersList().forEach(waiter -> waiting.add(Claim.of(waiter)));
        if (!json() && !claims.isEmpty()) {
            claims.add(waiting);
        }
        claims.print("no holder of " + name, document -> {
            document.array("waiters");
            for (Claim each : waiting) {
                COLUMNS.write(document.object(), each);
                document.endObject();
            }
            document.endArray()
                    .field("name", name)
                    .field("revision", response.getHeader().getRevision())
                    .field("permits", response.getPermits());
        });
        return response.getHolderCount() == 0 ? ExitCode.NO : ExitCode.OK;
    }

    /** A holder or waiter of the lock. */
    private record Claim(boolean held, LockHolder holder) {
        static Claim of(LockWaiter waiter) {
            return new Claim(
                    false,
                    LockHolder.newBuilder()
                            .setOwner(waiter.getOwner())
                            .setMode(waiter.getMode())
                            .setLeaseId(waiter.getLeaseId())
                            .setSinceMs(waiter.getSinceMs())
                            .setPrincipal(waiter.getPrincipal())
                            .setFromAddress(waiter.getFromAddress())
                            .setFromInterface(waiter.getFromInterface())
                            .build());
        }

        Origin origin() {
            return Origin.of(holder.getPrincipal(), holder.getFromAddress(), holder.getFromInterface());
        }
    }

    private static void granted(Json json, Claim claim) {
        if (claim.held) {
            json.field("token", claim.holder.getToken()).bytes("value", claim.holder.getValue());
        }
    }

    private static String mode(LockMode mode) {
        return switch (mode) {
            case LOCK_MODE_EXCLUSIVE -> "exclusive";
            case LOCK_MODE_SHARED -> "shared";
            case LOCK_MODE_PERMIT -> "permit";
            case UNRECOGNIZED -> "?";
        };
    }
}
