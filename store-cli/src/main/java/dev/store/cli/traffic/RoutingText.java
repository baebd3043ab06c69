package dev.store.cli.traffic;

import dev.store.api.v1.TrafficDecision;
import dev.store.api.v1.TrafficDestination;
import dev.store.api.v1.TrafficStep;
import dev.store.cli.command.Context;
import dev.store.cli.print.Json;
import dev.store.cli.print.Table;
import java.util.List;
import java.util.stream.Stream;

/** Formats the evaluated routes and the destinations of an explained request, as text and as JSON. */
final class RoutingText {
    private RoutingText() {}

    static void append(
            StringBuilder text, Context context, List<TrafficStep> steps, List<TrafficDestination> destinations) {
        for (TrafficStep step : steps) {
            text.append(step.getMatched() ? "route " : "not ")
                    .append(step.getRoute())
                    .append(": ")
                    .append(step.getReason())
                    .append('\n');
        }
        if (!destinations.isEmpty()) {
            Table table = new Table(3, "SHARE", "SERVICE", "SUBSET", "INSTANCES");
            table.alignRight(0);
            for (TrafficDestination one : destinations) {
                table.row(
                        one.getWeight() + "%",
                        one.getService(),
                        one.getSubset().isEmpty() ? "-" : one.getSubset(),
                        one.getInstancesCount() == 0 ? "none" : String.join(", ", one.getInstancesList()));
            }
            text.append(
                    table.render(context.terminal().out() ? context.terminal().columns() : 0, true));
        }
        destinations.stream()
                .flatMap(RoutingText::details)
                .distinct()
                .forEach(line -> text.append(line).append('\n'));
    }

    private static Stream<String> details(TrafficDestination destination) {
        Stream.Builder<String> lines = Stream.builder();
        String service = destination.getService();
        if (!destination.getPort().isEmpty()) {
            lines.add("port of " + service + ": " + destination.getPort());
        }
        if (destination.hasTls()) {
            lines.add("tls to " + service + ": server name "
                    + destination.getTls().getServerName() + ", CA "
                    + destination.getTls().getCa());
        }
        if (destination.hasAuthorization()) {
            TrafficDecision decision = destination.getAuthorization();
            String denial = decision.getEnforced() ? "denied" : "would be denied (observe mode)";
            lines.add("authorization of " + service + ": "
                    + (decision.getAllowed() ? "allowed by " + decision.getRule() : denial) + ": "
                    + decision.getReason());
        }
        return lines.build();
    }

    /** Writes the field {@code authorization} into the current JSON object. */
    static void authorization(Json json, TrafficDecision decision) {
        json.object("authorization")
                .field("allowed", decision.getAllowed())
                .field("enforced", decision.getEnforced())
                .field("rule", decision.getRule())
                .field("reason", decision.getReason())
                .endObject();
    }

    /** Writes the fields {@code steps} and {@code destinations} into the current JSON object. */
    static void fields(Json json, List<TrafficStep> steps, List<TrafficDestination> destinations) {
        json.array("steps");
        for (TrafficStep step : steps) {
            json.object()
                    .field("route", step.getRoute())
                    .field("matched", step.getMatched())
                    .field("reason", step.getReason())
                    .endObject();
        }
        json.endArray().array("destinations");
        for (TrafficDestination one : destinations) {
            json.object()
                    .field("service", one.getService())
                    .field("subset", one.getSubset())
                    .field("weight", one.getWeight())
                    .array("instances");
            one.getInstancesList().forEach(json::element);
            json.endArray().field("port", one.getPort());
            if (one.hasTls()) {
                json.object("tls")
                        .field("server_name", one.getTls().getServerName())
                        .field("ca", one.getTls().getCa())
                        .endObject();
            }
            if (one.hasAuthorization()) {
                authorization(json, one.getAuthorization());
            }
            json.endObject();
        }
        json.endArray();
    }
}
