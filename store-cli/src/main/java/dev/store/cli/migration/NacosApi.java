package dev.store.cli.migration;

import static dev.store.cli.migration.HttpCalls.field;
import static java.net.HttpURLConnection.HTTP_FORBIDDEN;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_NOT_IMPLEMENTED;
import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAUTHORIZED;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.io.EOFException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the configuration of one Nacos namespace through the admin API: v3 for Nacos 3, and v1 before. That API reads the
 * database, whereas a client's read comes from a cache, and can return a beta release.
 */
final class NacosApi {
    private static final int PAGE_ENTRIES = 100;
    private static final int RESPONSE_BYTES = 128 << 20;
    private static final String RESOURCE_NOT_FOUND = "20004";
    private static final String NOT_NACOS = "does not respond like Nacos' admin API under /nacos";

    /** The group and the data id of an entry, as Nacos spells them. */
    record Name(String group, String dataId) {
        @Override
        public String toString() {
            return group + "/" + dataId;
        }
    }

    /**
     * An entry in a list.
     *
     * @param summary changes with the listed fields
     * @param md5 of the content that was listed
     */
    record Row(Name name, String summary, String md5) {}

    /**
     * One page of a list.
     *
     * @param total the number of entries on all pages
     * @param storeCluster the id of the Store cluster that has responded; empty for Nacos
     */
    record Page(long total, List<Row> rows, String storeCluster) {}

    private record Response(int status, String body, String storeCluster) {
        boolean isUnknownPath() {
            return status == HTTP_NOT_FOUND || status == HTTP_NOT_IMPLEMENTED;
        }

        boolean isDenied() {
            return status == HTTP_UNAUTHORIZED || status == HTTP_FORBIDDEN;
        }
    }

    private final Server server;
    private final String namespace;
    private final HttpCalls http = new HttpCalls();
    private boolean v3 = true;
    private String token = "";

    /** Logs in, and finds the version of the API. */
    NacosApi(Server server, String namespace) {
        this.server = server;
        this.namespace = namespace;
        logIn();
        v3 = !get(listPath("", 1, 1), server.timeoutMillis()).isUnknownPath();
    }

    /** @param group empty for all */
    Page list(String group, int number) {
        Response response = get(listPath(group, number, PAGE_ENTRIES));
        JsonObject page = result(response);
        List<Row> rows = items(page).stream().map(this::row).toList();
        return new Page(number(page, "totalCount"), rows, response.storeCluster);
    }

    private String listPath(String group, int number, int size) {
        return (v3 ? "v3/admin/cs/config/list" : "v1/cs/configs") + query(new Name(group, ""))
                + "&search=accurate&pageNo=" + number + "&pageSize=" + size;
    }

    private Row row(JsonObject item) {
        Name name = new Name(required(item, v3 ? "groupName" : "group"), required(item, "dataId"));
        String md5 = v3 ? field(item, "md5") : NacosEntry.digest("MD5", field(item, "content"));
        return new Row(name, NacosEntry.digest("SHA-256", item.toString()), md5);
    }

    /** Reads an entry; null if Nacos says that it does not exist. */
    @Nullable
    NacosEntry read(Name name) {
        Response response = get(entryPath(name));
        if (v3 ? isMissing(response) : response.status == HTTP_OK && response.body.isEmpty()) {
            return null;
        }
        JsonObject fields = result(response);
        NacosStamp stamp = new NacosStamp(
                server.address().toString(), namespace, number(fields, "id"), number(fields, "modifyTime"));
        return NacosEntry.of(name, required(fields, "content"), fields, stamp, hasBeta(name));
    }

    private String entryPath(Name name) {
        return v3 ? "v3/admin/cs/config" + query(name) : "v1/cs/configs" + query(name) + "&show=all";
    }

    private boolean hasBeta(Name name) {
        if (v3) {
            Response response = get("v3/admin/cs/config/beta" + query(name));
            return !isMissing(response) && !result(response).isEmpty();
        }
        // This path reports its failures with the status 200.
        JsonObject envelope = result(get("v1/cs/configs" + query(name) + "&beta=true"));
        if (number(envelope, "code") != HTTP_OK) {
            throw server.unavailable("cannot read the beta release of " + name + ": " + field(envelope, "message"));
        }
        return envelope.get("data") instanceof JsonObject;
    }

    /** Whether the last change in the history of an entry is its deletion. */
    boolean showsDeletion(Name name) {
        Response response = get((v3 ? "v3/admin/cs/history/list" : "v1/cs/history") + query(name)
                + "&search=accurate&pageNo=1&pageSize=1");
        return !response.isUnknownPath()
                && items(result(response)).stream()
                        .limit(1)
                        .anyMatch(change -> field(change, "opType").strip().equals("D"));
    }

    private String query(Name name) {
        // Before Nacos 3, the id of the namespace `public` is empty.
        String tenant = !v3 && namespace.equals("public") ? "" : namespace;
        return "?dataId=" + encode(name.dataId) + (v3 ? "&groupName=" : "&group=") + encode(name.group)
                + (v3 ? "&namespaceId=" : "&tenant=") + encode(tenant);
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    /** A proxy's status 404 does not mean that an entry is missing. */
    private boolean isMissing(Response response) {
        return response.status == HTTP_NOT_FOUND
                && field(object(response.body), "code").equals(RESOURCE_NOT_FOUND);
    }

    private JsonObject result(Response response) {
        if (response.status != HTTP_OK) {
            String reason = "HTTP status " + response.status + ": " + response.body;
            throw response.isDenied() ? server.denied(reason) : server.unavailable(reason);
        }
        JsonObject body = object(response.body);
        if (!v3) {
            return body;
        }
        if (field(body, "code").equals("0") && body.get("data") instanceof JsonObject data) {
            return data;
        }
        throw server.unavailable(NOT_NACOS);
    }

    /** The error does not quote the body, which can hold a secret. */
    private JsonObject object(String body) {
        try {
            return JsonParser.parseString(body).getAsJsonObject();
        } catch (JsonParseException | IllegalStateException e) {
            throw server.unavailable(NOT_NACOS);
        }
    }

    private List<JsonObject> items(JsonObject page) {
        if (page.has("totalCount")
                && page.get("pageItems") instanceof JsonArray items
                && items.asList().stream().allMatch(JsonElement::isJsonObject)) {
            return items.asList().stream().map(JsonElement::getAsJsonObject).toList();
        }
        throw server.unavailable(NOT_NACOS);
    }

    private String required(JsonObject object, String name) {
        if (object.get(name) instanceof JsonPrimitive value) {
            return value.getAsString();
        }
        throw server.unavailable(NOT_NACOS + ": a response lacks the field " + name);
    }

    /** Returns 0 for an absent field. */
    private long number(JsonObject object, String name) {
        try {
            return object.has(name) ? Long.parseLong(field(object, name)) : 0;
        } catch (NumberFormatException e) {
            throw server.unavailable(NOT_NACOS + ": the field " + name + " is not a number");
        }
    }

    private Response get(String path) {
        return get(path, server.bulkTimeoutMillis());
    }

    /** The token goes into a header, because Nacos logs URLs. A denial can mean that it has expired. */
    private Response get(String path, int timeoutMillis) {
        HttpCalls.ResponseReader<Response> call = connection -> {
            if (!token.isEmpty()) {
                connection.setRequestProperty("Authorization", "Bearer " + token);
            }
            return receive(connection);
        };
        Response response = http.send(server, "/nacos/" + path, timeoutMillis, call);
        if (!response.isDenied() || token.isEmpty()) {
            return response;
        }
        logIn();
        return http.send(server, "/nacos/" + path, timeoutMillis, call);
    }

    /** An error does not quote the response, which could repeat the password. */
    private void logIn() {
        String[] credential = server.credential().get().split(":", 2);
        if (credential.length < 2) {
            return;
        }
        String form = "username=" + encode(credential[0]) + "&password=" + encode(credential[1]);
        Response response = post("v3/auth/user/login", form);
        if (response.isUnknownPath()) {
            response = post("v1/auth/users/login", form);
        }
        if (response.status != HTTP_OK) {
            String reason = "the login has failed with HTTP status " + response.status;
            throw response.isDenied() ? server.denied(reason) : server.unavailable(reason);
        }
        String issued = field(object(response.body), "accessToken");
        if (!issued.matches("[!-~]+")) {
            throw server.denied("the login has returned no token; without authentication, omit --source-credential");
        }
        token = issued;
    }

    private Response post(String path, String form) {
        return http.send(server, "/nacos/" + path, server.timeoutMillis(), connection -> {
            connection.setDoOutput(true);
            connection.setRequestProperty("Content-Type", "application/x-www-form-urlencoded;charset=UTF-8");
            connection.getOutputStream().write(form.getBytes(UTF_8));
            return receive(connection);
        });
    }

    private static Response receive(HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        if (status != HTTP_OK) {
            return new Response(status, HttpCalls.text(connection), "");
        }
        byte[] body = connection.getInputStream().readNBytes(RESPONSE_BYTES + 1);
        if (body.length > RESPONSE_BYTES) {
            throw new IOException("a response is too large (expected: at most " + RESPONSE_BYTES + " bytes)");
        }
        // HttpURLConnection takes a closed connection for the end of the body.
        if (body.length < connection.getContentLengthLong()) {
            throw new EOFException();
        }
        return new Response(
                status,
                new String(body, UTF_8),
                Objects.requireNonNullElse(connection.getHeaderField("X-Store-Cluster-Id"), ""));
    }
}
