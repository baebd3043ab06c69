package dev.store.api.discovery;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A parsed gRPC target, {@code store://NAMESPACE/service?port=…&zone=…&region=…&version=…&balancing=…}.
 *
 * @param namespace empty for the client's namespace
 * @param port name of a port; empty for the first
 * @param balancingOfChannel whether the channel's own service config and load balancer apply
 */
record StoreTarget(String namespace, String service, String port, ServiceQuery query, boolean balancingOfChannel) {
    static StoreTarget parse(URI target) {
        String path = target.getPath() == null ? "" : target.getPath();
        String service = path.startsWith("/") ? path.substring(1) : path;
        if (service.isEmpty() || service.indexOf('/') >= 0) {
            throw new IllegalArgumentException("target: " + target + " (expected: store:///SERVICE)");
        }
        String zone = "";
        String region = "";
        String port = "";
        boolean ofChannel = false;
        ServiceQuery query = ServiceQuery.of(service);
        for (String part : parameters(target.getRawQuery())) {
            int equals = part.indexOf('=');
            String name = equals < 0 ? part : part.substring(0, equals);
            String value = equals < 0 ? "" : URLDecoder.decode(part.substring(equals + 1), StandardCharsets.UTF_8);
            switch (name) {
                case "port" -> port = value;
                case "zone" -> zone = value;
                case "region" -> region = value;
                case "version" -> query = query.version(value);
                case "balancing" -> ofChannel = balancing(value, target);
                default ->
                    throw new IllegalArgumentException("target: parameter \"" + name
                            + "\" (expected: port, zone, region, version or balancing) in " + target);
            }
        }
        String authority = target.getAuthority() == null ? "" : target.getAuthority();
        return new StoreTarget(authority, service, port, query.preferZone(zone, region), ofChannel);
    }

    private static boolean balancing(String value, URI target) {
        if (!value.equals("weighted") && !value.equals("channel")) {
            throw new IllegalArgumentException(
                    "target: balancing \"" + value + "\" (expected: weighted or channel) in " + target);
        }
        return value.equals("channel");
    }

    private static String[] parameters(@Nullable String query) {
        return query == null || query.isEmpty() ? new String[0] : query.split("&", -1);
    }
}
