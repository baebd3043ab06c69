package dev.store.cli.services;

import dev.store.api.v1.DescribeServiceRequest;
import dev.store.api.v1.DescribeServiceResponse;
import dev.store.api.v1.ServiceCalls;
import dev.store.api.v1.TrafficGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Json;
import dev.store.cli.print.Table;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code store service show} command: describe where the calls to a service go, its callers and its instances. */
@Command(
        name = "show",
        header = "Show who gets a service's calls and why, its callers, and its instances' health and configuration.",
        description = {
            "SHARE is an instance's part of the calls without attributes (GET /), from callers without a zone. Callers that"
                    + " poll, as through DNS or Consul's API, are not known. The output leaves out what you may not read.",
            "The exit code is 1 if the service is unknown."
        },
        footer = {"", "Examples:", "  store service show payments", "  store service show payments -o json"})
final class ServiceShow extends CallCommand {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    String service = "";

    @Mixin
    final DiscoveryReadFlags read = new DiscoveryReadFlags();

    ServiceShow(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        DescribeServiceRequest.Builder request =
                DescribeServiceRequest.newBuilder().setNamespace(namespace()).setService(service);
        read.options().ifPresent(request::setRead);
        DescribeServiceResponse response = client.unary(TrafficGrpc.getDescribeServiceMethod(), request.build());
        // A service can consist of a copy, or of a traffic policy that routes to other services.
        boolean known = response.hasSummary()
                || response.getAlternativesCount() > 0
                || response.getCalls().getFailingPercent() < 100;
        if (json()) {
            printJson(response, known);
        } else if (known) {
            printText(response);
        } else {
            context.err().println("store: no such service: " + Text.escapeControls(service));
        }
        return known ? ExitCode.OK : ExitCode.NO;
    }

    private void printText(DescribeServiceResponse response) throws IOException {
        ServiceCalls calls = response.getCalls();
        List<String> lines = new ArrayList<>();
        lines.add(service + (response.getRegion().isEmpty() ? "" : " in " + response.getRegion()) + ": "
                + calls.getCalledInstances() + " of " + response.getInstancesCount()
                + " instances get calls; balancing: "
                + ServiceTables.balancing(calls) + "; subscribed callers: " + response.getCallerCount());
        if (calls.hasFailover()) {
            lines.add("failover: " + calls.getFailover().getReason());
        }
        calls.getProblemsList().forEach(problem -> lines.add("problem: " + problem));
        calls.getNotesList().forEach(note -> lines.add("note: " + note));
        for (String line : lines) {
            context.println(Text.escapeControls(line));
        }
        print(ServiceTables.INSTANCES, response.getInstancesList());
        print(ServiceTables.CHECKS, ServiceTables.failingChecks(response));
        boolean routed = calls.getDestinationsList().stream()
                .anyMatch(to -> !to.getRoute().isEmpty());
        print(ServiceTables.DESTINATIONS, routed ? calls.getDestinationsList() : List.of());
        print(ServiceTables.ALTERNATIVES, response.getAlternativesList());
        print(ServiceTables.CONFIGURATION, response.getConfigurationList());
        print(ServiceTables.CALLERS, response.getCallersList());
        response.getOmissionsList()
                .forEach(omission -> context.err().println("store: " + Text.escapeControls(omission)));
    }

    private <R> void print(Columns<R> columns, List<R> rows) throws IOException {
        if (!rows.isEmpty()) {
            Table table = columns.table();
            rows.forEach(row -> table.row(columns.cells(row, context.terminal().out())));
            context.println("");
            context.print(table);
        }
    }

    private void printJson(DescribeServiceResponse response, boolean known) throws IOException {
        ServiceCalls calls = response.getCalls();
        Json json = new Json()
                .object()
                .field("revision", response.getHeader().getRevision())
                .field("service", service)
                .field("known", known)
                .field("region", response.getRegion())
                .field("balancing", ServiceTables.balancing(calls))
                .field("failover", calls.getFailover().getTarget())
                .field("failover_reason", calls.getFailover().getReason())
                .field("failing_percent", calls.getFailingPercent())
                .field("caller_count", response.getCallerCount());
        strings(json, "problems", calls.getProblemsList());
        strings(json, "notes", calls.getNotesList());
        strings(json, "omissions", response.getOmissionsList());
        rows(json, "instances", ServiceTables.INSTANCES, response.getInstancesList());
        rows(json, "destinations", ServiceTables.DESTINATIONS, calls.getDestinationsList());
        rows(json, "alternatives", ServiceTables.ALTERNATIVES, response.getAlternativesList());
        rows(json, "configuration", ServiceTables.CONFIGURATION, response.getConfigurationList());
        rows(json, "callers", ServiceTables.CALLERS, response.getCallersList());
        context.println(json.endObject().take());
    }

    private static void strings(Json json, String name, List<String> values) {
        json.array(name);
        values.forEach(json::element);
        json.endArray();
    }

    private static <R> void rows(Json json, String name, Columns<R> columns, List<R> rows) {
        json.array(name);
        for (R row : rows) {
            columns.write(json.object(), row);
            json.endObject();
        }
        json.endArray();
    }
}
