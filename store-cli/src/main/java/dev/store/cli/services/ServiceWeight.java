package dev.store.cli.services;

import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store service weight} command: set or remove an operator's weight of an instance. */
@Command(
        name = "weight",
        header = "Override the load-balancing weight of an instance.",
        description = "The weight outlasts restarts of the instance, until you remove it with --reset.",
        footer = {
            "",
            "Examples:",
            "  store service weight payments host-1 8080 5",
            "  store service weight payments host-1 8080 --reset"
        })
final class ServiceWeight extends CallCommand {
    @Mixin
    final InstanceName name = new InstanceName();

    @Parameters(index = "3", arity = "0..1", paramLabel = "WEIGHT", description = "New weight, 1 to 6553500.")
    @Nullable
    Integer weight;

    @Option(names = "--reset", order = 1, description = "Return to the weight that the instance registered with.")
    boolean reset;

    ServiceWeight(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        if (reset == (weight != null)) {
            throw new IllegalArgumentException("WEIGHT or --reset (expected: exactly one of them)");
        }
        UpdateInstanceRequest.Builder request = UpdateInstanceRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setRef(name.ref())
                .setResetWeight(reset);
        if (weight != null) {
            request.setWeight(weight);
        }
        long revision = client.unary(DiscoveryGrpc.getUpdateInstanceMethod(), request.build())
                .getHeader()
                .getRevision();
        context.println(
                json()
                        ? new Json()
                                .object()
                                .field("revision", revision)
                                .endObject()
                                .take()
                        : "weight " + (reset ? "reset" : weight) + ", revision " + revision);
        return ExitCode.OK;
    }
}
