package dev.store.cli.traffic;

import dev.store.api.v1.GatewayExplainRequest;
import dev.store.api.v1.GatewayExplainResponse;
import dev.store.api.v1.GatewayGrpc;
import dev.store.api.v1.GatewayRateLimit;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.configuration.ConfigText;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store gateway explain} command: explain what a gateway would do with a request, without sending it. */
@Command(
        name = "explain",
        header = "Explain what a gateway would do with a request, without sending it.",
        footer = {
            "",
            "Examples:",
            "  store gateway explain edge /pay --host shop.example.com --method POST",
            "  store gateway explain edge /pay -f changed.yaml      with an unpublished version"
        })
final class GatewayExplain extends CallCommand {
    @Parameters(index = "0", paramLabel = "GATEWAY", description = "Gateway name.")
    String gateway = "";

    @Parameters(index = "1", paramLabel = "PATH", description = "Request path, including any query string.")
    String path = "";

    @Mixin
    final ExplainOptions call = new ExplainOptions();

    @Option(
            names = "--port",
            paramLabel = "PORT",
            order = 9,
            description = "Port of the listener. Default: the first listener that does not redirect.")
    int port;

    GatewayExplain(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        return explain(this, client, call.forGateway(this, gateway, path).setPort(port));
    }

    /** Sends the request and prints the response. */
    static int explain(CallCommand command, BlockingClient client, GatewayExplainRequest.Builder request)
            throws IOException {
        GatewayExplainResponse response = client.unary(GatewayGrpc.getExplainMethod(), request.build());
        if (command.json()) {
            command.context.println(json(request.getGateway(), response));
        } else {
            command.context.print(ConfigText.escapeForTerminal(command.context, text(command.context, response)));
        }
        return ExitCode.OK;
    }

    private static String text(Context context, GatewayExplainResponse response) {
        StringBuilder text = new StringBuilder();
        line(
                text,
                "listener",
                response.getListener().getProtocol() + " on port "
                        + response.getListener().getPort());
        line(text, "host", response.getHost());
        line(text, "certificate", response.getCertificate());
        RoutingText.append(text, context, response.getStepsList(), response.getDestinationsList());
        if (response.getStatus() == 0) {
            line(text, "forwards", response.getForwardedPath() + " in the namespace " + response.getTargetNamespace());
        } else {
            line(text, "responds", "status " + response.getStatus());
        }
        if (!response.getRoute().isEmpty()) {
            line(text, "jwt", jwt(response.getJwtList()));
        }
        line(text, "cors", String.join(", ", response.getCors().getOriginsList()));
        response.getRateLimitsList().forEach(limit -> line(text, "rate limit", limit(limit)));
        line(
                text,
                "max request size",
                response.getMaxRequestSize() == 0 ? "" : Text.bytes(response.getMaxRequestSize()));
        line(text, "idle timeout", response.getIdleTimeoutMs() == 0 ? "" : Text.duration(response.getIdleTimeoutMs()));
        line(text, "rules", RulesText.of(response.getRules()));
        response.getNotesList().forEach(note -> line(text, "note", note));
        return text.toString();
    }

    private static void line(StringBuilder text, String label, String value) {
        if (!value.isEmpty()) {
            text.append(label).append(": ").append(value).append('\n');
        }
    }

    private static String jwt(List<String> names) {
        List<String> issuers =
                names.stream().filter(name -> !name.equals("none")).toList();
        if (issuers.isEmpty()) {
            return "not checked";
        }
        return (issuers.size() < names.size() ? "optional" : "required") + ", from " + String.join(" or ", issuers);
    }

    private static String limit(GatewayRateLimit limit) {
        String key = limit.getByClientAddress() ? "client address" : limit.getByHeader();
        return limit.getRequests() + " in " + Text.duration(limit.getPerMs() == 0 ? 1_000 : limit.getPerMs())
                + (key.isEmpty() ? "" : " for each " + key) + " at each proxy";
    }

    private static String json(String gateway, GatewayExplainResponse response) {
        Json json = new Json()
                .object()
                .field("revision", response.getHeader().getRevision())
                .field("gateway", gateway)
                .field("version", response.getVersion())
                .field("port", response.getListener().getPort())
                .field("protocol", response.getListener().getProtocol())
                .field("host", response.getHost())
                .field("certificate", response.getCertificate())
                .field("route", response.getRoute())
                .field("status", response.getStatus())
                .field("target_namespace", response.getTargetNamespace())
                .field("forwarded_path", response.getForwardedPath())
                .field("max_request_size", response.getMaxRequestSize())
                .field("idle_timeout_ms", response.getIdleTimeoutMs());
        RoutingText.fields(json, response.getStepsList(), response.getDestinationsList());
        RulesText.fields(json.object("rules"), response.getRules()).endObject().array("rate_limits");
        for (GatewayRateLimit limit : response.getRateLimitsList()) {
            json.object()
                    .field("requests", limit.getRequests())
                    .field("per_ms", limit.getPerMs())
                    .field("burst", limit.getBurst())
                    .field("by_header", limit.getByHeader())
                    .field("by_client_address", limit.getByClientAddress())
                    .endObject();
        }
        json.endArray();
        strings(json, "jwt", response.getJwtList());
        strings(json, "cors_origins", response.getCors().getOriginsList());
        strings(json, "notes", response.getNotesList());
        return json.endObject().take();
    }

    private static void strings(Json json, String name, List<String> values) {
        json.array(name);
        values.forEach(json::element);
        json.endArray();
    }
}
