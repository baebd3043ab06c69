package dev.store.server.consul;

import dev.store.server.consul.request.ConsulRoutes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The routes of the Consul API, for tests in other packages. */
public final class ConsulPaths {
    private ConsulPaths() {}

    /** The HTTP methods of each path. A path that ends with a slash is followed by a name. */
    public static Map<String, List<String>> all() {
        Map<String, List<String>> paths = new TreeMap<>();
        table().routes()
                .forEach((path, route) -> paths.put(
                        "/v1/" + path, route.methods().stream().map(Enum::name).toList()));
        return paths;
    }

    /** The routing table, for listing its routes only. */
    static ConsulRoutes table() {
        return ConsulModule.routes(namespace -> CompletableFuture.completedFuture(null));
    }
}
