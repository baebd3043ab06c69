package dev.store.server.compat.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.server.core.http.LargeBodies;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The response to a Consul request, before it is serialized.
 *
 * @param json builds the JSON body; null if the body is not JSON or is already serialized
 * @param bytes the body if {@code json} is null
 * @param weight the estimated size of the JSON body in bytes
 * @param index the value of {@code X-Consul-Index}, for blocking queries; 0 if the route has no index
 * @param headers headers in addition to those that every response has
 */
record Answer(
        int status,
        @Nullable Supplier<JsonNode> json,
        HttpData bytes,
        @Nullable MediaType type,
        long weight,
        long index,
        Map<String, String> headers) {
    static Answer json(JsonNode node) {
        return json(0, () -> node);
    }

    /** A JSON response that is built lazily, so that a large one does not block the event loop. */
    static Answer json(long weight, Supplier<JsonNode> node) {
        return new Answer(200, node, HttpData.empty(), MediaType.JSON, weight, 0, Map.of());
    }

    static Answer bool(boolean value) {
        return json(BooleanNode.valueOf(value));
    }

    static Answer bytes(HttpData bytes) {
        return new Answer(200, null, bytes, MediaType.PLAIN_TEXT, 0, 0, Map.of());
    }

    /** A response with JSON that is already serialized. */
    static Answer writtenJson(HttpData json) {
        return new Answer(200, null, json, MediaType.JSON, 0, 0, Map.of());
    }

    static Answer empty(int status) {
        return new Answer(status, null, HttpData.empty(), null, 0, 0, Map.of());
    }

    Answer at(long newIndex) {
        return new Answer(status, json, bytes, type, weight, Math.max(1, newIndex), headers);
    }

    Answer status(int newStatus) {
        return new Answer(newStatus, json, bytes, type, weight, index, headers);
    }

    Answer header(String name, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(name, value);
        return new Answer(status, json, bytes, type, weight, index, more);
    }

    /**
     * Serializes the JSON body. A large body is serialized off the event loop, where it would delay all other
     * connections.
     */
    CompletableFuture<Answer> written(ServiceRequestContext request, boolean pretty) {
        Supplier<JsonNode> tree = json;
        if (tree == null) {
            return now();
        }
        Supplier<Answer> written =
                () -> new Answer(status, null, HttpData.wrap(Json.write(tree.get(), pretty)), type, 0, index, headers);
        return weight < LargeBodies.BYTES
                ? written.get().now()
                : CompletableFuture.supplyAsync(written, request.blockingTaskExecutor());
    }

    CompletableFuture<Answer> now() {
        return CompletableFuture.completedFuture(this);
    }
}
