package dev.store.cli.traffic;

import dev.store.api.v1.TrafficExplainRequest;
import dev.store.api.v1.TrafficExplainResponse;
import dev.store.api.v1.TrafficGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.configuration.ConfigText;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code store traffic explain} command: explain how a request to a service would be routed, without sending it.
 */
@Command(
        name = "explain",
        header = "Explain how a request to a service would be routed, without sending it.",
        footer = {
            "",
            "Examples:",
            "  store traffic explain payments /pay",
            "  store traffic explain payments /shop.Payments/Pay --method POST --header x-canary=yes",
            "  store traffic explain payments /pay -f changed.yaml      with an unpublished policy",
            "  store traffic explain payments /pay --from shop          may shop make this call?",
            "  store traffic explain --gateway edge /pay                through a gateway"
        })
final class TrafficExplain extends CallCommand {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service to call.")
    String service = "";

    @Parameters(index = "1", paramLabel = "PATH", description = "Request path, including any query string.")
    String path = "";

    @Mixin
    final ExplainOptions call = new ExplainOptions();

    @Option(
            names = "--gateway",
            order = 20,
            description = "The first argument is a gateway, as for `store gateway explain`.")
    boolean gateway;

    TrafficExplain(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        if (path.isEmpty()) {
            throw new IllegalArgumentException("PATH: missing (expected: a path such as /pay)");
        }
        if (gateway) {
            return GatewayExplain.explain(this, client, call.forGateway(this, service, path));
        }
        TrafficExplainRequest.Builder request = TrafficExplainRequest.newBuilder()
                .setNamespace(namespace())
                .setService(service)
                .setPath(path)
                .setMethod(call.method)
                .setHost(call.host)
                .setZone(call.zone)
                .setFrom(call.from)
                .setCaller(call.caller())
                .putAllHeaders(call.headers);
        if (call.file != null) {
            request.setPolicy(PolicyFile.of(PolicyKind.TRAFFIC, context, call.file, service)
                    .text());
        }
        TrafficExplainResponse response = client.unary(TrafficGrpc.getExplainMethod(), request.build());
        if (json()) {
            context.println(json(response));
        } else {
            print(response);
        }
        return ExitCode.OK;
    }

    private void print(TrafficExplainResponse response) throws IOException {
        StringBuilder text = new StringBuilder();
        RoutingText.append(text, context, response.getStepsList(), response.getDestinationsList());
        String rules = RulesText.of(response.getRules());
        if (!rules.isEmpty()) {
            text.append("rules: ").append(rules).append('\n');
        }
        response.getNotesList()
                .forEach(note -> text.append("note: ").append(note).append('\n'));
        context.print(ConfigText.escapeForTerminal(context, text.toString()));
    }

    private String json(TrafficExplainResponse response) {
        Json json = new Json()
                .object()
                .field("revision", response.getHeader().getRevision())
                .field("service", service)
                .field("version", response.getVersion())
                .field("route", response.getRoute())
                .field("proxy_service", response.getProxyService());
        RoutingText.fields(json, response.getStepsList(), response.getDestinationsList());
        if (response.hasAuthorization()) {
            RoutingText.authorization(json, response.getAuthorization());
        }
        RulesText.fields(json.object("rules"), response.getRules()).endObject();
        json.array("notes");
        response.getNotesList().forEach(json::element);
        return json.endArray().endObject().take();
    }
}
