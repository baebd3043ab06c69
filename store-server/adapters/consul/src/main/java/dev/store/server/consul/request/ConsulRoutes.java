package dev.store.server.consul.request;

import com.linecorp.armeria.common.HttpMethod;
import dev.store.server.consul.protocol.ConsulQueryParams;
import dev.store.server.consul.protocol.ConsulResponse;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.http.PermissionChecks;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The routing table for the paths below {@code /v1/}. A route that ends with a slash matches every path below it. */
public final class ConsulRoutes {
    /** Handles the requests of one route. */
    @FunctionalInterface
    public interface Handler {
        CompletableFuture<ConsulResponse> handle(ConsulRequest request);
    }

    /** Decides the class of work of a route's request. */
    @FunctionalInterface
    public interface Classifier {
        WorkClass workClass(HttpMethod method, ConsulQueryParams params);
    }

    public record Route(Set<HttpMethod> methods, Handler handler, Classifier classifier) {}

    /**
     * A matched route.
     *
     * @param pathSuffix the part of the path after the route's prefix
     */
    public record Match(Route route, String pathSuffix) {}

    private final Map<String, Route> routes = new HashMap<>();
    private String lastPath = "";

    public ConsulRoutes get(String path, Handler handler) {
        return add(path, EnumSet.of(HttpMethod.GET), handler);
    }

    /** A route that anyone may request, because its responses hold no stored data. */
    public ConsulRoutes getPublic(String path, Handler handler) {
        return get(path, request -> {
            PermissionChecks.declarePublic(request.context());
            return handler.handle(request);
        });
    }

    public ConsulRoutes put(String path, Handler handler) {
        return add(path, EnumSet.of(HttpMethod.PUT), handler);
    }

    public ConsulRoutes add(String path, Set<HttpMethod> methods, Handler handler) {
        routes.put(path, new Route(methods, handler, ConsulRoutes::changeOrBlockingQuery));
        lastPath = path;
        return this;
    }

    /** The class of a route that declares none. */
    public static WorkClass changeOrBlockingQuery(HttpMethod method, ConsulQueryParams params) {
        return method == HttpMethod.GET && params.index() > 0 ? WorkClass.SUBSCRIPTION : WorkClass.CHANGE;
    }

    /** Declares the class of work of the route that was added last. */
    public ConsulRoutes as(WorkClass work) {
        return as((method, params) -> work);
    }

    /** Like the other overload, for a class that depends on the request. */
    public ConsulRoutes as(Classifier classifier) {
        routes.computeIfPresent(lastPath, (path, route) -> new Route(route.methods, route.handler, classifier));
        return this;
    }

    /** All routes by their paths. */
    public Map<String, Route> routes() {
        return Collections.unmodifiableMap(routes);
    }

    /** Finds the route for a path; null if there is none. */
    public @Nullable Match find(String path) {
        Route exact = routes.get(path);
        if (exact != null) {
            return new Match(exact, "");
        }
        // The longest matching prefix wins. No route has more than four segments.
        Match longest = null;
        int slash = path.indexOf('/');
        for (int parts = 0; slash >= 0 && parts < 4; parts++) {
            String prefix = path.substring(0, slash + 1);
            Route route = routes.get(prefix);
            longest = route == null ? longest : new Match(route, path.substring(prefix.length()));
            slash = path.indexOf('/', slash + 1);
        }
        return longest;
    }
}
