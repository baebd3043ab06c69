package dev.store.cli.services;

import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.api.v1.UpdateInstanceResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code store service drain} command: drain an instance, so that it receives no new calls. */
@Command(
        name = "drain",
        header = "Drain an instance, so that it receives no new calls.",
        description = "The drain outlasts restarts of the instance, until you end it with --off.",
        footer = {
            "",
            "Examples:",
            "  store service drain payments host-1 8080",
            "  store service drain payments host-1 8080 --off"
        })
final class ServiceDrain extends CallCommand {
    @Mixin
    final InstanceName name = new InstanceName();

    @Option(names = "--off", order = 1, description = "Stop draining, so that the instance receives calls again.")
    boolean off;

    ServiceDrain(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        UpdateInstanceResponse response = client.unary(
                DiscoveryGrpc.getUpdateInstanceMethod(),
                UpdateInstanceRequest.newBuilder()
                        .setNamespace(namespace())
                        .setOperation(OperationIds.next())
                        .setRef(name.ref())
                        .setDraining(!off)
                        .build());
        long revision = response.getHeader().getRevision();
        boolean draining = !off || response.getStillDraining();
        if (response.getStillDraining()) {
            context.err()
                    .println(
                            "store: the drain has ended, but the application also drains the instance until it is ready");
        }
        if (json()) {
            context.println(new Json()
                    .object()
                    .field("draining", draining)
                    .field("revision", revision)
                    .endObject()
                    .take());
        } else {
            context.println((draining ? "draining" : "serving") + ", revision " + revision);
        }
        return ExitCode.OK;
    }
}
