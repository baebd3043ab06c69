package dev.store.compat.differential.etcd;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.store.compat.differential.Comparison;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Sends the same requests to the JSON gateways of etcd and Store, as users that have logged in to both servers. Headers
 * are left out of the results, because changes of users and roles consume revisions in Store.
 */
final class AuthPair {
    static final String ANONYMOUS = "";

    final Side real;
    final Side store;

    AuthPair(EtcdConnection real, EtcdConnection store) {
        this.real = new Side(real);
        this.store = new Side(store);
    }

    /** One server with its tokens. */
    static final class Side {
        private final EtcdConnection connection;
        private final HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        private final Map<String, String> tokens = new HashMap<>();

        Side(EtcdConnection connection) {
            this.connection = connection;
        }

        EtcdConnection connection() {
            return connection;
        }

        String token(String user) {
            return tokens.getOrDefault(user, "unknown.1");
        }

        /** The whole response. The body may have single quotes in place of double ones. */
        JsonObject raw(String user, String path, String body) {
            HttpRequest.Builder request = HttpRequest.newBuilder(
                            URI.create("http://" + connection.endpoint() + "/v3/" + path))
                    .timeout(EtcdConnection.TIMEOUT)
                    .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
            if (!user.equals(ANONYMOUS)) {
                request.header("Authorization", token(user));
            }
            String text = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                    .join()
                    .body();
            return JsonParser.parseString(text).getAsJsonObject();
        }

        /** The response without its header, or the code and message of the error. */
        JsonObject call(String user, String path, String body) {
            JsonObject response = raw(user, path, body);
            response.remove("header");
            response.remove("error");
            return response;
        }

        /** Keeps the token for later calls of the user. */
        JsonObject logIn(String user, String password) {
            JsonObject response =
                    call(ANONYMOUS, "auth/authenticate", "{'name':'%s','password':'%s'}".formatted(user, password));
            JsonElement token = response.remove("token");
            if (token != null) {
                tokens.put(user, token.getAsString());
            }
            return response;
        }
    }

    static String base64(String key) {
        return Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8));
    }

    void same(Comparison comparison, String user, String path, String body) {
        same(comparison, user + ": " + path + " " + body, side -> side.call(user, path, body));
    }

    void same(Comparison comparison, String step, Function<Side, Object> call) {
        comparison.same(step, call.apply(real), call.apply(store));
    }

    void differs(Comparison comparison, String id, String user, String path, String body) {
        differs(comparison, id, side -> side.call(user, path, body));
    }

    void differs(Comparison comparison, String id, Function<Side, Object> call) {
        comparison.differs(id, id, call.apply(real), call.apply(store));
    }
}
