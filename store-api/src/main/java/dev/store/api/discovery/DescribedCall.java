package dev.store.api.discovery;

import dev.store.api.traffic.TrafficCall;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The request attributes that the routes of a traffic policy match on. Immutable.
 *
 * <pre>{@code
 * DescribedCall.of("GET", "/orders/7").header("x-customer", "beta")
 * }</pre>
 */
public final class DescribedCall implements TrafficCall {
    /** The attributes of a call that the caller has not described. */
    static final DescribedCall UNKNOWN = of("GET", "/");

    private final String method;
    private final String path;
    private final String host;
    private final Map<String, String> headers;

    private DescribedCall(String method, String path, String host, Map<String, String> headers) {
        this.method = method;
        this.path = path;
        this.host = host;
        this.headers = headers;
    }

    /**
     * Describes a call.
     *
     * @param method the HTTP method; POST for gRPC
     * @param path the path with its query, if any; for gRPC {@code /package.Service/Method}
     */
    public static DescribedCall of(String method, String path) {
        return new DescribedCall(method, path, "", Map.of());
    }

    /** Returns a copy with this host. */
    public DescribedCall host(String name) {
        return new DescribedCall(method, path, name, headers);
    }

    /** Returns a copy with an additional header. */
    public DescribedCall header(String name, String value) {
        Map<String, String> more = new TreeMap<>(headers);
        more.merge(name.toLowerCase(Locale.ROOT), value, (first, next) -> first + "," + next);
        return new DescribedCall(method, path, host, more);
    }

    @Override
    public String method() {
        return method;
    }

    @Override
    public String path() {
        return path;
    }

    @Override
    public String host() {
        return host;
    }

    @Override
    public @Nullable String header(String name) {
        return headers.get(name);
    }
}
