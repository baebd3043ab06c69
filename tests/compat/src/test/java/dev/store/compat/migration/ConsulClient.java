package dev.store.compat.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.store.compat.differential.consul.ConsulHttp;
import dev.store.compat.differential.consul.ConsulResponse;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A client of Consul's HTTP API. */
record ConsulClient(ConsulHttp http, String token) implements Client {
    ConsulClient(int port, String token) {
        this(new ConsulHttp("127.0.0.1:" + port), token);
    }

    ConsulResponse send(String method, String path, String body) {
        return http.send(method, path + (path.contains("?") ? "&" : "?") + "token=" + token, body);
    }

    /** Takes a snapshot of a Consul, and returns the action that restores it. */
    static Runnable snapshot(String address) {
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create("http://" + address + "/v1/snapshot?token=root"));
        request.PUT(HttpRequest.BodyPublishers.ofByteArray(
                client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray())
                        .join()
                        .body()));
        return () -> assertThat(client.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding())
                        .join()
                        .statusCode())
                .isEqualTo(200);
    }

    /** Creates an object, and returns one of its fields. */
    String create(String path, String body, String field) {
        return JsonParser.parseString(send("PUT", path, body).body())
                .getAsJsonObject()
                .get(field)
                .getAsString();
    }

    /** Derives the flags from the value: none, or one of the two largest numbers. */
    @Override
    public void put(String key, String value) {
        String flags = Long.toUnsignedString(-Math.floorMod(value.hashCode(), 3));
        assertThat(send("PUT", "kv/" + key + "?flags=" + flags, value).body()).contains("true");
    }

    @Override
    public void delete(String key) {
        assertThat(send("DELETE", "kv/" + key, "").body()).contains("true");
    }

    @Override
    public Map<String, String> read(String prefix) {
        Map<String, String> entries = new TreeMap<>();
        if (JsonParser.parseString(send("GET", "kv/" + prefix + "?recurse", "").body()) instanceof JsonArray found) {
            for (JsonElement element : found) {
                JsonObject entry = element.getAsJsonObject();
                entries.put(
                        entry.get("Key").getAsString(),
                        Stream.of("Value", "Flags", "LockIndex", "CreateIndex", "ModifyIndex")
                                .map(entry::get)
                                .toList()
                                .toString());
            }
        }
        return entries;
    }

    @Override
    public String state() {
        return send("GET", "kv/?recurse", "").body()
                + send("GET", "session/list", "").body();
    }
}
