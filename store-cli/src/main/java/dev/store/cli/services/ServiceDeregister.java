package dev.store.cli.services;

import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DeregisterResponse;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code store service deregister} command: deregister an instance. */
@Command(name = "deregister", header = "Deregister an instance. The exit code is 1 if it does not exist.")
final class ServiceDeregister extends CallCommand {
    @Mixin
    final InstanceName name = new InstanceName();

    ServiceDeregister(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        DeregisterResponse response = client.unary(
                DiscoveryGrpc.getDeregisterMethod(),
                DeregisterRequest.newBuilder()
                        .setNamespace(namespace())
                        .setOperation(OperationIds.next())
                        .setRef(name.ref())
                        .build());
        if (json()) {
            context.println(new Json()
                    .object()
                    .field("found", response.getFound())
                    .field("revision", response.getHeader().getRevision())
                    .endObject()
                    .take());
        } else if (response.getFound()) {
            context.println("deregistered, revision " + response.getHeader().getRevision());
        } else {
            context.err().println("store: no such instance: " + name);
        }
        return response.getFound() ? ExitCode.OK : ExitCode.NO;
    }
}
