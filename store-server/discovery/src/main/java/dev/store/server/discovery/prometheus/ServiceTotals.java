package dev.store.server.discovery.prometheus;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.InstanceState;
import java.math.BigDecimal;
import java.util.regex.Pattern;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The instance counts of a service, and the sum of one numeric metadata field. */
final class ServiceTotals {
    /** The lengths are limited so that exact addition is cheap, and a sum always fits into a double. */
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?(\\d{1,30}(\\.\\d{0,30})?|\\.\\d{1,30})([eE][+-]?\\d{1,2})?");

    private final String field;
    private int passing;
    private int warning;
    private int critical;
    private int draining;
    private int available;
    private int summed;
    private BigDecimal sum = BigDecimal.ZERO;

    /** @param field the metadata field to sum; empty for none */
    ServiceTotals(String field) {
        this.field = field;
    }

    void add(InstanceState state) {
        boolean isDraining = state.getInstance().getDraining();
        draining += isDraining ? 1 : 0;
        if (state.getStatus() == HealthStatus.HEALTH_STATUS_PASSING) {
            passing++;
        } else if (state.getStatus() == HealthStatus.HEALTH_STATUS_WARNING) {
            warning++;
        } else {
            // The last value of a crashed instance says nothing about the current load.
            critical++;
            return;
        }
        available += isDraining ? 0 : 1;
        String value = state.getInstance().getMetadataOrDefault(field, "").strip();
        if (NUMBER.matcher(value).matches()) {
            sum = sum.add(new BigDecimal(value));
            summed++;
        }
    }

    /** Zeros are included, because a missing field is an error for KEDA. */
    ObjectNode json() {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("instances", passing + warning + critical)
                .put("available", available)
                .put("passing", passing)
                .put("warning", warning)
                .put("critical", critical)
                .put("draining", draining);
        return field.isEmpty()
                ? json
                : json.put("sum", sum).put("summed", summed).put("skipped", passing + warning - summed);
    }
}
