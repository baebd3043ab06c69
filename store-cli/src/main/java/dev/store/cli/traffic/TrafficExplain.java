package dev.store.cli.traffic;

import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.TrafficDestination;
import dev.store.api.v1.TrafficExplainRequest;
import dev.store.api.v1.TrafficExplainResponse;
import dev.store.api.v1.TrafficStep;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.TrafficMethods;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.NamedValues;
import dev.store.cli.configuration.ConfigText;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Table;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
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
            "  store traffic explain payments /pay -f changed.yaml      with an unpublished policy"
        })
final class TrafficExplain extends CallCommand {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service to call.")
    String service = "";

    @Parameters(index = "1", paramLabel = "PATH", description = "Request path, including any query string.")
    String path = "";

    @Option(names = "--method", paramLabel = "METHOD", order = 1, description = "HTTP method. Default: GET.")
    String method = "";

    @Option(
            names = "--header",
            parameterConsumer = NamedValues.class,
            paramLabel = "NAME=VALUE",
            order = 2,
            description = "Request header; may be repeated.")
    Map<String, String> headers = new LinkedHashMap<>();

    @Option(
            names = "--host",
            paramLabel = "HOST",
            order = 3,
            description = "Host of the request. Default: the service name.")
    String host = "";

    @Option(names = "--zone", paramLabel = "ZONE", order = 4, description = "Zone of the caller.")
    String zone = "";

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            order = 5,
            description = "Evaluate the policy in this file; - for standard input.")
    @Nullable
    String file;

    @Option(
            names = "--instance",
            paramLabel = "ID",
            order = 6,
            description = "Instance id of the caller, for canary releases.")
    String instance = "";

    @Option(
            names = "--label",
            parameterConsumer = NamedValues.class,
            paramLabel = "NAME=VALUE",
            order = 7,
            description = "Label of the caller, for canary releases; may be repeated.")
    Map<String, String> labels = new LinkedHashMap<>();

    @Option(
            names = "--address",
            paramLabel = "IP",
            order = 8,
            description = "IP address of the caller, for canary releases.")
    String address = "";

    TrafficExplain(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        if (path.isEmpty()) {
            throw new IllegalArgumentException("PATH: missing (expected: a path such as /pay)");
        }
        TrafficExplainRequest.Builder request = TrafficExplainRequest.newBuilder()
                .setNamespace(namespace())
                .setService(service)
                .setPath(path)
                .setMethod(method)
                .setHost(host)
                .setZone(zone)
                .setCaller(ConfigInstance.newBuilder()
                        .setId(instance)
                        .putAllLabels(labels)
                        .setAddress(address))
                .putAllHeaders(headers);
        if (file != null) {
            request.setPolicy(PolicyFile.of(context, file, service).text());
        }
        TrafficExplainResponse response = client.unary(TrafficMethods.explain(), request.build());
        if (json()) {
            context.println(json(response));
        } else {
            print(response);
        }
        return ExitCode.OK;
    }

    private void print(TrafficExplainResponse response) throws IOException {
        StringBuilder text = new StringBuilder();
        for (TrafficStep step : response.getStepsList()) {
            text.append(step.getMatched() ? "route " : "not ")
                    .append(step.getRoute())
                    .append(": ")
                    .append(step.getReason())
                    .append('\n');
        }
        if (response.getDestinationsCount() > 0) {
            Table table = new Table(3, "SHARE", "SERVICE", "SUBSET", "INSTANCES");
            table.alignRight(0);
            for (TrafficDestination one : response.getDestinationsList()) {
                table.row(
                        one.getWeight() + "%",
                        one.getService(),
                        one.getSubset().isEmpty() ? "-" : one.getSubset(),
                        one.getInstancesCount() == 0 ? "none" : String.join(", ", one.getInstancesList()));
            }
            text.append(
                    table.render(context.terminal().out() ? context.terminal().columns() : 0, true));
        }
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
                .field("proxy_service", response.getProxyService())
                .array("steps");
        for (TrafficStep step : response.getStepsList()) {
            json.object()
                    .field("route", step.getRoute())
                    .field("matched", step.getMatched())
                    .field("reason", step.getReason())
                    .endObject();
        }
        json.endArray().array("destinations");
        for (TrafficDestination one : response.getDestinationsList()) {
            json.object()
                    .field("service", one.getService())
                    .field("subset", one.getSubset())
                    .field("weight", one.getWeight())
                    .array("instances");
            one.getInstancesList().forEach(json::element);
            json.endArray().endObject();
        }
        RulesText.fields(json.endArray().object("rules"), response.getRules()).endObject();
        json.array("notes");
        response.getNotesList().forEach(json::element);
        return json.endArray().endObject().take();
    }
}
