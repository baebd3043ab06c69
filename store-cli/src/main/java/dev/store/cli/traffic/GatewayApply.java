package dev.store.cli.traffic;

import dev.store.api.v1.GatewayExplainRequest;
import dev.store.api.v1.GatewayGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store gateway apply} command: publish the gateways of a file atomically. */
@Command(
        name = "apply",
        header = "Publish the gateways of a file atomically.",
        description = {
            "The file holds one gateway in YAML or JSON, or several separated by lines of ---.",
            "An invalid gateway is rejected, and the error shows its location."
        },
        footer = {
            "",
            "Examples:",
            "  store gateway apply -f edge.yaml",
            "  store gateway apply -f edge.yaml --dry-run     shows what would change",
            "  store gateway apply -f edge.yaml --wait        fails if a proxy rejects it"
        })
final class GatewayApply extends PolicyApply {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "GATEWAY",
            description = "Gateway name. Default: the gateway that the file names.")
    @Nullable
    String gateway;

    GatewayApply(Context context) {
        super(context, PolicyKind.GATEWAY);
    }

    @Override
    @Nullable
    String name() {
        return gateway;
    }

    @Override
    List<String> explain(BlockingClient client, PolicyFile.Policy policy) {
        return client.unary(
                        GatewayGrpc.getExplainMethod(),
                        GatewayExplainRequest.newBuilder()
                                .setNamespace(namespace())
                                .setGateway(policy.name())
                                .setContent(policy.text())
                                .build())
                .getNotesList();
    }
}
