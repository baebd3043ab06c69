package dev.store.cli.migration;

import static dev.store.cli.migration.HttpCalls.text;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.stream.JsonReader;
import dev.store.cli.command.Input;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.migration.HttpCalls.ResponseReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Calls Consul's HTTP API, on the source or on Store. Paths are relative to {@code /v1/}. */
final class ConsulApi {

    private static final int TOO_MANY_REQUESTS = 429;
    private static final int RETRY_MILLIS = 200;

    private final Supplier<Server> server;
    private final String namespace;

    private final HttpCalls http = new HttpCalls();

    /**
     * @param server is asked for each request, because Store's client can move to another member
     * @param namespace empty for none
     */
    ConsulApi(Supplier<Server> server, String namespace) {
        this.server = server;
        this.namespace = namespace;
    }

    String address() {
        return server.get().address().toString();
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("%2F", "/");
    }

    static boolean isFiltered(HttpURLConnection response) {
        return "true".equals(response.getHeaderField("X-Consul-Results-Filtered-By-ACLs"));
    }

    /** The status 404 means "no keys" only if it comes from Consul, which then sends an index. */
    String index(HttpURLConnection response) throws IOException {
        if (response.getResponseCode() != HttpURLConnection.HTTP_NOT_FOUND) {
            requireOk(response);
        }
        String index = response.getHeaderField("X-Consul-Index");
        if (index == null || !index.matches("[0-9]{1,18}")) {
            throw new IOException("does not respond like Consul");
        }
        return index;
    }

    void requireOk(HttpURLConnection response) throws IOException {
        int status = response.getResponseCode();
        if (status != HttpURLConnection.HTTP_OK) {
            String reason = "HTTP status " + status + ": " + text(response);
            throw status == 401 || status == 403
                    ? server.get().denied(reason)
                    : server.get().unavailable(reason);
        }
    }

    <T> T json(String path, Function<JsonElement, T> parser) {
        return get(path, response -> parser.apply(JsonParser.parseReader(body(response))));
    }

    /** Reads a list of objects without holding it in memory. */
    void forEach(String path, Consumer<JsonObject> receiver) {
        get(path, response -> {
            forEach(response, receiver);
            return path;
        });
    }

    void forEach(HttpURLConnection response, Consumer<JsonObject> receiver) throws IOException {
        JsonReader list = body(response);
        list.beginArray();
        while (list.hasNext()) {
            receiver.accept(JsonParser.parseReader(list).getAsJsonObject());
        }
        list.endArray();
    }

    JsonReader body(HttpURLConnection response) throws IOException {
        requireOk(response);
        return new JsonReader(new InputStreamReader(response.getInputStream(), StandardCharsets.UTF_8));
    }

    /** Sends an idempotent write, and repeats it until the timeout while a rate limit refuses it. */
    void put(String path, JsonObject body, String subject) {
        long deadlineNanos =
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(server.get().timeoutMillis());
        ResponseReader<Boolean> attempt = connection -> {
            connection.setRequestMethod("PUT");
            connection.setDoOutput(true);
            connection.getOutputStream().write(body.toString().getBytes(StandardCharsets.UTF_8));
            int status = connection.getResponseCode();
            if (status == TOO_MANY_REQUESTS && System.nanoTime() - deadlineNanos < 0) {
                return false;
            }
            if (status == TOO_MANY_REQUESTS
                    || status == HttpURLConnection.HTTP_BAD_REQUEST
                    || status == HttpURLConnection.HTTP_ENTITY_TOO_LARGE) {
                throw new LocalFailure(
                        "MIGRATION_INCOMPLETE",
                        Report.printable(Input.bytes("Store has refused " + subject + ": " + text(connection))),
                        "Remove the cause and run the command again, or pass --no-catalog.",
                        ExitCode.CONFLICT);
            }
            requireOk(connection);
            return true;
        };
        while (!send(path, server.get().bulkTimeoutMillis(), attempt)) {
            Migration.pause(RETRY_MILLIS);
        }
    }

    <T> T get(String path, ResponseReader<T> reader) {
        return send(path, server.get().bulkTimeoutMillis(), reader);
    }

    <T> T send(String path, int timeoutMillis, ResponseReader<T> reader) {
        Server current = server.get();
        return http.send(current, "/v1/" + path, timeoutMillis, connection -> {
            connection.setRequestProperty("X-Consul-Token", current.credential().get());
            if (!namespace.isEmpty()) {
                connection.setRequestProperty("X-Consul-Namespace", namespace);
            }
            return reader.read(connection);
        });
    }
}
