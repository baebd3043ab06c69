package dev.store.cli.regions;

import dev.store.api.v1.EvacuateRequest;
import dev.store.api.v1.RegionStatusResponse;
import dev.store.api.v1.RegionsGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code store region evacuate} command: send the callers of this region to other regions. */
@Command(
        name = "evacuate",
        header = "Send the callers in this region to the failover targets of their services.",
        description = {
            "Other regions then avoid this one. A service stays here if no fresh region has healthy instances of it.",
            "The exit code is 1 if a service with a failover policy has not moved."
        },
        footer = {"", "Examples:", "  store region evacuate", "  store region evacuate --end"})
final class RegionEvacuate extends CallCommand {

    private static final long WAIT_NANOS = Duration.ofSeconds(5).toNanos();

    @Option(names = "--end", order = 1, description = "Bring the callers back.")
    boolean end;

    RegionEvacuate(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        LinkCommand.refuseNamespace(cluster, "an evacuation moves the callers of all namespaces");
        long revision = client.unary(
                        RegionsGrpc.getEvacuateMethod(),
                        EvacuateRequest.newBuilder().setEvacuated(!end).build())
                .getHeader()
                .getRevision();
        long begin = System.nanoTime();
        RegionStatusResponse status = RegionStatus.query(client);
        while (!isDone(status, revision) && System.nanoTime() - begin < WAIT_NANOS) {
            CopyOptions.pause();
            status = RegionStatus.query(client);
        }
        RegionStatus.print(this, status);
        return isDone(status, revision) ? ExitCode.OK : ExitCode.NO;
    }

    private boolean isDone(RegionStatusResponse status, long revision) {
        return status.getHeader().getRevision() >= revision
                && status.getFailoversList().stream()
                        .noneMatch(service -> end ? service.getActive().getEvacuation() : service.getNotEvacuated());
    }
}
