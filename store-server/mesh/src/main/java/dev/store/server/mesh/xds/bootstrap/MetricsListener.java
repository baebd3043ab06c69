package dev.store.server.mesh.xds.bootstrap;

import com.google.protobuf.Descriptors.Descriptor;
import dev.store.api.internal.Sha256;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.mesh.xds.resource.HttpOptions;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.v3.HttpConnectionManager;
import dev.store.server.mesh.xds.v3.Router;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Adds {@code /metrics} and {@code /ready} to Envoy's bootstrap file. Envoy serves metrics only on its admin interface, which can also stop the
 * proxy. That interface therefore listens on a private Unix socket, and a listener forwards one fixed request to it. The listener is
 * static, so it does not depend on any policy.
 */
public final class MetricsListener {
    /**
     * An empty cluster that a member sends once a proxy has accepted its listeners and routes. Envoy's own readiness is not enough: it also
     * turns true when the proxy gives up waiting for its configuration.
     */
    public static final String READY_CLUSTER = "store+ready";

    private static final String ADMIN_CLUSTER = "store+admin";
    private static final int OWNER_ONLY = 0b110_000_000;
    private static final int ID_BYTES = 8;

    private MetricsListener() {}

    /**
     * The name of a service's cluster in Envoy's statistics, from which the labels are extracted. It ends with a semicolon, because Envoy's
     * own label stops at the first dot of a service name.
     */
    public static String statName(ResourceName cluster) {
        if (cluster.service().isEmpty()) {
            return cluster.written().replaceAll("[./]", "_");
        }
        return cluster.namespace() + "/" + cluster.service() + "/" + cluster.port()
                + cluster.written().substring(cluster.base().length()) + ";";
    }

    /** @param adminSocket empty for a path that differs between proxies */
    static void add(ObjectNode file, Endpoint listen, String adminSocket) {
        String socket = adminSocket.isEmpty() ? defaultSocket(file) : adminSocket;
        file.withObject("/admin/address/pipe").put("path", socket).put("mode", OWNER_ONLY);
        new StaticCluster(file, ADMIN_CLUSTER).atUnixSocket(socket);

        ObjectNode listener = file.withArray("/static_resources/listeners")
                .addObject()
                .put("name", "store+metrics")
                .put("enable_reuse_port", false)
                .put("bypass_overload_manager", true)
                .put("ignore_global_conn_limit", true);
        listener.withObject("/address/socket_address")
                .put("address", listen.host())
                .put("port_value", listen.port());
        ObjectNode manager = filter(
                listener.withArray("/filter_chains/0/filters"),
                "envoy.filters.network.http_connection_manager",
                HttpConnectionManager.getDescriptor());
        manager.put("stat_prefix", "metrics");
        manager.putObject("http_protocol_options")
                .put("accept_http_10", true)
                .put("default_host_for_http_10", HttpOptions.NO_HOST);
        ArrayNode filters = manager.putArray("http_filters");
        readiness(filters.addObject());
        filter(filters, "envoy.filters.http.router", Router.getDescriptor());
        ObjectNode host = manager.withObject("/route_config/virtual_hosts/0").put("name", "metrics");
        host.putArray("domains").add("*");
        route(host.putArray("routes").addObject());

        // Envoy removes the first group from the name of the metric, and uses the second as the label's value.
        ArrayNode labels = file.withArray("/stats_config/stats_tags");
        labels.addObject().put("tag_name", "target_namespace").put("regex", "^cluster\\.(([^/]+)/)");
        labels.addObject().put("tag_name", "target_service").put("regex", "^cluster\\.[^/]+/(([^/]+)/)");
        labels.addObject().put("tag_name", "target_detail").put("regex", "^cluster\\.[^/]+/[^/]+/(([^;]*);\\.)");
    }

    /** The filter responds with 503 while the cluster is missing, and once {@code store xds drain} has failed the health check. */
    private static void readiness(ObjectNode filter) {
        ObjectNode check = filter.put("name", "envoy.filters.http.health_check")
                .putObject("typed_config")
                .put("@type", StaticCluster.TYPES + "envoy.extensions.filters.http.health_check.v3.HealthCheck")
                .put("pass_through_mode", false);
        check.withObject("/headers/0")
                .put("name", ":path")
                .putObject("string_match")
                .put("exact", "/ready");
        check.putObject("cluster_min_healthy_percentages")
                .putObject(READY_CLUSTER)
                .put("value", 0);
    }

    private static String defaultSocket(ObjectNode file) {
        byte[] hash = Sha256.newDigest().digest(file.toString().getBytes(StandardCharsets.UTF_8));
        return "/tmp/store-envoy-" + HexFormat.of().formatHex(hash, 0, ID_BYTES) + ".sock";
    }

    private static void route(ObjectNode route) {
        ArrayNode headers = route.putObject("match").put("path", "/metrics").putArray("headers");
        headers.addObject().put("name", ":method").putObject("string_match").put("exact", "GET");
        // Excludes a query, which would reach the admin interface.
        headers.addObject().put("name", ":path").putObject("string_match").put("exact", "/metrics");
        // A proxy has over a hundred statistics for each service, and calls only a few services.
        route.putObject("route").put("cluster", ADMIN_CLUSTER).put("prefix_rewrite", "/stats/prometheus?usedonly");
    }

    private static ObjectNode filter(ArrayNode filters, String name, Descriptor type) {
        return filters.addObject()
                .put("name", name)
                .putObject("typed_config")
                .put("@type", StaticCluster.TYPES + type.getFullName());
    }
}
