package dev.store.server.consul.protocol;

import com.google.common.base.Suppliers;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.server.kernel.http.EncodedBody;
import dev.store.server.kernel.http.JsonChunks;
import dev.store.server.kernel.http.LargeHttpResponses;
import dev.store.server.kernel.http.ListBody;
import dev.store.server.kernel.http.ResponseCache;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;

/**
 * The response to a Consul request, before it is serialized.
 *
 * @param json builds the JSON body; null if the body is not JSON or is already serialized
 * @param body the body if {@code json} is null
 * @param estimatedBytes the estimated size of the JSON body in bytes
 * @param index the value of {@code X-Consul-Index}, for blocking queries; 0 if the route has no index
 * @param headers headers in addition to those that every response has
 */
public record ConsulResponse(
        int status,
        @Nullable Supplier<JsonNode> json,
        ListBody body,
        @Nullable MediaType type,
        long estimatedBytes,
        long index,
        Map<String, String> headers) {
    public static ConsulResponse json(JsonNode node) {
        return json(0, () -> node);
    }

    /** A JSON response that is built lazily, so that a large one does not block the event loop. */
    public static ConsulResponse json(long estimatedBytes, Supplier<JsonNode> node) {
        return new ConsulResponse(200, node, whole(HttpData.empty()), MediaType.JSON, estimatedBytes, 0, Map.of());
    }

    public static ConsulResponse bool(boolean value) {
        return json(BooleanNode.valueOf(value));
    }

    public static ConsulResponse bytes(HttpData bytes) {
        return new ConsulResponse(200, null, whole(bytes), MediaType.PLAIN_TEXT, 0, 0, Map.of());
    }

    /** A response with cached JSON, which is compressed if the client accepts that. Call it inside {@link LargeHttpResponses#gather}. */
    public static ConsulResponse encoded(ServiceRequestContext request, EncodedBody json) {
        HttpData compressed = json.compressed(request);
        return compressed == null
                ? new ConsulResponse(200, null, json.plain(request), MediaType.JSON, 0, 0, Map.of())
                : new ConsulResponse(200, null, whole(compressed), MediaType.JSON, 0, 0, EncodedBody.GZIP_HEADERS);
    }

    public static ConsulResponse empty(int status) {
        return new ConsulResponse(status, null, whole(HttpData.empty()), null, 0, 0, Map.of());
    }

    private static ListBody whole(HttpData bytes) {
        return new ListBody(bytes, null);
    }

    public ConsulResponse withIndex(long newIndex) {
        return new ConsulResponse(status, json, body, type, estimatedBytes, Math.max(1, newIndex), headers);
    }

    public ConsulResponse status(int newStatus) {
        return new ConsulResponse(newStatus, json, body, type, estimatedBytes, index, headers);
    }

    public ConsulResponse header(String name, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(name, value);
        return new ConsulResponse(status, json, body, type, estimatedBytes, index, more);
    }

    /**
     * Serializes the JSON body, or its start. A large body is serialized off the event loop, where it would delay all other
     * connections.
     */
    public CompletableFuture<ConsulResponse> serialized(ServiceRequestContext request, boolean pretty) {
        Supplier<JsonNode> tree = json;
        if (tree == null) {
            return completed();
        }
        // Keys and sessions stay in memory while their list is sent. The estimate for instances, which do not, is
        // capped.
        ListBody.retain(request, estimatedBytes);
        Supplier<ConsulResponse> serialized = () -> new ConsulResponse(
                status, null, ListBody.of(new JsonChunks(tree.get(), pretty)), type, 0, index, headers);
        return compute(request, serialized);
    }

    /** Serializes the JSON body into a cache, unless it is there or is too large for it. */
    public <K> CompletableFuture<ConsulResponse> cached(
            ServiceRequestContext request, ResponseCache<K> cache, K key, long version) {
        Supplier<JsonNode> tree = Suppliers.memoize(Objects.requireNonNull(json)::get)::get;
        return compute(request, () -> {
            EncodedBody built = cache.build(key, version, () -> new JsonChunks(tree.get(), false));
            return built == null
                    ? withJson(tree.get())
                    : encoded(request, built).withIndex(index);
        });
    }

    /** Runs work that is proportional to the body: on this thread, unless the body is large. */
    public <T> CompletableFuture<T> compute(ServiceRequestContext request, Supplier<T> work) {
        return estimatedBytes < LargeHttpResponses.BYTES
                ? CompletableFuture.completedFuture(work.get())
                : CompletableFuture.supplyAsync(work, request.blockingTaskExecutor());
    }

    public ConsulResponse withJson(JsonNode built) {
        return new ConsulResponse(status, () -> built, body, type, estimatedBytes, index, headers);
    }

    public CompletableFuture<ConsulResponse> completed() {
        return CompletableFuture.completedFuture(this);
    }
}
