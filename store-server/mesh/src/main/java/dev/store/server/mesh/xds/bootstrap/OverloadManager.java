package dev.store.server.mesh.xds.bootstrap;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Adds limits on the memory and the connections of a gateway to Envoy's bootstrap file. Envoy has neither by default. */
final class OverloadManager {
    private static final long HEAP_BYTES = 2L << 30;
    private static final int CONNECTIONS = 50_000;
    private static final String HEAP = "envoy.resource_monitors.fixed_heap";

    private OverloadManager() {}

    static void add(ObjectNode file) {
        ObjectNode manager = file.putObject("overload_manager").put("refresh_interval", "0.25s");
        ArrayNode monitors = manager.putArray("resource_monitors");
        config(monitors.addObject().put("name", HEAP), "extensions.resource_monitors.fixed_heap.v3.FixedHeapConfig")
                .put("max_heap_size_bytes", HEAP_BYTES);
        config(
                        monitors.addObject().put("name", "envoy.resource_monitors.global_downstream_max_connections"),
                        "extensions.resource_monitors.downstream_connections.v3.DownstreamConnectionsConfig")
                .put("max_active_downstream_connections", CONNECTIONS);
        ArrayNode actions = manager.putArray("actions");
        action(actions, "shrink_heap", 0.85);
        // Stalled uploads give up their buffers before new requests are refused.
        config(action(actions, "reduce_timeouts", 0.9), "config.overload.v3.ScaleTimersOverloadActionConfig")
                .withObject("/timer_scale_factors/0")
                .put("timer", "HTTP_DOWNSTREAM_STREAM_IDLE")
                .put("min_timeout", "2s");
        action(actions, "stop_accepting_requests", 0.95);
    }

    private static ObjectNode action(ArrayNode actions, String name, double heapShare) {
        ObjectNode action = actions.addObject().put("name", "envoy.overload_actions." + name);
        action.withObject("/triggers/0")
                .put("name", HEAP)
                .putObject("threshold")
                .put("value", heapShare);
        return action;
    }

    private static ObjectNode config(ObjectNode parent, String type) {
        return parent.putObject("typed_config").put("@type", StaticCluster.TYPES + "envoy." + type);
    }
}
