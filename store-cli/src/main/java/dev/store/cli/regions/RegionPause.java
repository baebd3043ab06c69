package dev.store.cli.regions;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.RegionPauseRequest;
import dev.store.api.v1.RegionPauseResponse;
import dev.store.api.v1.RegionsGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;

/** The {@code store region pause} command: stop copying configuration from a region. */
@Command(
        name = "pause",
        header = "Stop copying configuration from a region, to release there first.",
        description =
                "Services are still copied, so failover keeps working. Without --namespace, it applies to all namespaces.")
final class RegionPause extends LinkCommand {

    RegionPause(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        RegionPauseResponse response = send(this, client, true);
        if (response.getNamespacesCount() == 0) {
            throw new StoreException(
                    ErrorCode.REGION_NOT_FOUND,
                    "no configuration is imported from " + region + ", so nothing was paused");
        }
        return printConfirmation(
                "paused in namespace " + String.join(", ", response.getNamespacesList()), response.getHeader());
    }

    static RegionPauseResponse send(LinkCommand command, BlockingClient client, boolean paused) {
        return client.unary(
                RegionsGrpc.getPauseMethod(),
                RegionPauseRequest.newBuilder()
                        .setNamespace(command.namespace())
                        .setAllNamespaces(!command.cluster.hasNamespaceOption())
                        .setRegion(command.region)
                        .setPaused(paused)
                        .build());
    }
}
