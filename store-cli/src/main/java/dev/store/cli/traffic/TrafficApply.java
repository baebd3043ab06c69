package dev.store.cli.traffic;

import dev.store.api.v1.TrafficExplainRequest;
import dev.store.api.v1.TrafficGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store traffic apply} command: publish the traffic policies of a file atomically. */
@Command(
        name = "apply",
        header = "Publish the traffic policies of a file atomically.",
        description = {
            "The file holds one policy in YAML or JSON, or several separated by lines of ---. Each"
                    + " policy names its service.",
            "An invalid policy is rejected, and the error shows its location."
        },
        footer = {
            "",
            "Examples:",
            "  store traffic apply -f payments.yaml",
            "  store traffic apply -f payments.yaml --dry-run     shows what would change",
            "  store traffic apply -f payments.yaml --wait        fails if a proxy rejects it",
            "  store traffic apply payments -f canary.yaml        if the file names no service"
        })
final class TrafficApply extends PolicyApply {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "SERVICE",
            description = "Service name. Default: the service that the file names.")
    @Nullable
    String service;

    TrafficApply(Context context) {
        super(context, PolicyKind.TRAFFIC);
    }

    @Override
    @Nullable
    String name() {
        return service;
    }

    @Override
    List<String> explain(BlockingClient client, PolicyFile.Policy policy) {
        return client.unary(
                        TrafficGrpc.getExplainMethod(),
                        TrafficExplainRequest.newBuilder()
                                .setNamespace(namespace())
                                .setService(policy.name())
                                .setPolicy(policy.text())
                                .build())
                .getNotesList();
    }
}
