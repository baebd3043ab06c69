package dev.store.compat.differential.consul;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** A response of Consul's HTTP API. */
public record ConsulResponse(int status, String body, HttpHeaders headers) {
    /** Log indexes, which two servers never share. */
    public static final Set<String> INDEXES = Set.of("CreateIndex", "ModifyIndex");

    static ConsulResponse of(HttpResponse<String> response) {
        return new ConsulResponse(response.statusCode(), response.body(), response.headers());
    }

    /** The header {@code X-Consul-Index}; 0 if it is missing. */
    public long index() {
        return headers.firstValueAsLong("X-Consul-Index").orElse(0);
    }

    public JsonElement json() {
        return JsonParser.parseString(body);
    }

    /**
     * The form in which responses are compared: the status, and then the body. A JSON body has no indexes, passes through the
     * normalizer, and is printed with sorted fields. The text of an error is left out, because its wording is each server's own.
     */
    public String comparable(UnaryOperator<JsonElement> normalizer) {
        if (!body.isEmpty() && headers.firstValue("Content-Type").orElse("").startsWith("application/json")) {
            return status + " " + without(normalizer.apply(without(json(), INDEXES)), Set.of());
        }
        return status >= 400 ? Integer.toString(status) : status + " " + body;
    }

    /** A copy with sorted fields, without the named fields at any depth. */
    public static JsonElement without(JsonElement json, Set<String> fields) {
        if (json.isJsonArray()) {
            JsonArray copy = new JsonArray();
            json.getAsJsonArray().forEach(element -> copy.add(without(element, fields)));
            return copy;
        }
        if (json.isJsonObject()) {
            JsonObject copy = new JsonObject();
            for (String name : new TreeSet<>(json.getAsJsonObject().keySet())) {
                if (!fields.contains(name)) {
                    copy.add(name, without(json.getAsJsonObject().get(name), fields));
                }
            }
            return copy;
        }
        return json;
    }
}
