package dev.store.cli.traffic;

import dev.store.api.v1.TrafficDestination;
import dev.store.api.v1.TrafficStep;
import dev.store.cli.command.Context;
import dev.store.cli.print.Json;
import dev.store.cli.print.Table;
import java.util.List;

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
            json.endArray().endObject();
        }
        json.endArray();
    }
}
