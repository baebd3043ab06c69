package dev.store.server.consul;

import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Consul routes that Store does not support. Each returns status 404 and names the Store feature to use instead.
 */
final class UnsupportedRoutes {
    private static final String MEMBERS = "change members with `store member`";
    private static final String MESH = "Store has no service mesh; route traffic with `store traffic`";

    /**
     * A group of unsupported routes.
     *
     * @param paths each also matches the paths below it
     */
    private record Feature(String advice, List<String> paths) {
        Feature(String advice, String... paths) {
            this(advice, List.of(paths));
        }
    }

    private static final List<Feature> FEATURES = List.of(
            new Feature("manage permissions with `store role` and `store token`", "acl", "agent/token"),
            new Feature(MESH, "connect", "agent/connect", "config", "discovery-chain", "peering", "peerings"),
            new Feature("query health/service/NAME instead", "query"),
            new Feature("Store does not measure network coordinates", "coordinate"),
            new Feature("use `store snapshot`", "snapshot"),
            new Feature("read /metrics in Prometheus format instead", "agent/metrics"),
            new Feature(MEMBERS, "agent/join", "agent/leave", "agent/force-leave", "operator"),
            new Feature("use `store status` and the member's log", "agent/host", "agent/monitor", "agent/reload"),
            new Feature("a namespace needs no creation; name it with ?ns=", "namespace", "namespaces"),
            new Feature("Store has no admin partitions", "partition", "partitions"),
            new Feature("use the catalog and health routes", "internal"));

    private UnsupportedRoutes() {}

    /** The error for a path below {@code /v1/}; null if it is none of these routes. */
    static @Nullable ConsulException error(String path) {
        for (Feature feature : FEATURES) {
            for (String route : feature.paths) {
                if (path.equals(route) || path.startsWith(route + "/")) {
                    return ConsulException.notFound(
                            "Store does not offer " + ConsulJson.quoteForError("/v1/" + path) + ": " + feature.advice);
                }
            }
        }
        return null;
    }
}
