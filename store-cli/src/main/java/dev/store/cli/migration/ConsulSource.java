package dev.store.cli.migration;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.stream.JsonReader;
import com.google.protobuf.ByteString;
import dev.store.api.tls.TlsFiles;
import dev.store.api.v1.MembersRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Methods;
import dev.store.cli.command.Input;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;

/** Reads Consul's keys with GET requests. Consul has neither pages nor a stream of changes, so each scan is one response. */
final class ConsulSource implements Source {
    /** The limits of the Consul adapter. */
    private static final int KEY_BYTES = 4_082;

    private static final int VALUE_BYTES = 512 * 1024;
    private static final int SMALL_RESPONSE_BYTES = 64 * 1024;
    private static final String GLOBAL_MANAGEMENT = "00000000-0000-0000-0000-000000000001";

    private final Server server;
    private final String keysPath;
    private String scanIndex = "";

    ConsulSource(Server server, String prefix) {
        if (prefix.startsWith("/")) {
            throw new IllegalArgumentException("--prefix: Consul's keys do not begin with a slash");
        }
        this.server = server;
        this.keysPath = "kv/" + encode(prefix);
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("%2F", "/");
    }

    @Override
    public boolean isStore(BlockingClient store) {
        String leader = get("status/leader", server.timeoutMillis(), response -> {
            requireOk(response);
            return text(response);
        });
        return store.unary(Methods.members(), MembersRequest.getDefaultInstance()).getMembersList().stream()
                .anyMatch(member -> leader.equals("\"" + member.getRaftEndpoint() + "\""));
    }

    @Override
    public List<String> notes() {
        List<String> notes = new ArrayList<>(List.of(
                "Not copied: sessions and locks, services, nodes and checks, ACLs, prepared queries and Connect."));
        String token = get("acl/token/self", server.bulkTimeoutMillis(), ConsulSource::text);
        if (!token.contains("ACL support disabled") && !token.contains(GLOBAL_MANAGEMENT)) {
            notes.add(
                    "Warning: without a management token, Consul may hide keys and not say so. Check the number of keys.");
        }
        return notes;
    }

    /** The index of a prefix falls when Consul drops a tombstone. That of an unused prefix is the index of all keys, and never falls. */
    @Override
    public Source.Position position() {
        String index =
                get(keysPath + ".store-migrate-unused/?keys&consistent", server.bulkTimeoutMillis(), this::index);
        return new Source.Position(server.address().toString(), "", Long.parseLong(index));
    }

    @Override
    public void scan(Source.Sink sink) {
        scanIndex = get(keysPath + "?recurse&consistent", server.bulkTimeoutMillis(), response -> {
            String index = index(response);
            if ("true".equals(response.getHeaderField("X-Consul-Results-Filtered-By-ACLs"))) {
                sink.omit(Input.bytes("some keys"), "Consul's ACLs hide them from this token");
            }
            if (response.getResponseCode() == HttpURLConnection.HTTP_OK) {
                JsonReader keys =
                        new JsonReader(new InputStreamReader(response.getInputStream(), StandardCharsets.UTF_8));
                Map<String, Boolean> deletingSessions = new HashMap<>();
                keys.beginArray();
                while (keys.hasNext()) {
                    deliver(JsonParser.parseReader(keys).getAsJsonObject(), deletingSessions, sink);
                }
                keys.endArray();
            }
            return index;
        });
    }

    private void deliver(JsonObject entry, Map<String, Boolean> deletingSessions, Source.Sink sink) {
        String name = field(entry, "Key");
        String session = field(entry, "Session");
        ByteString key = Input.bytes(name);
        ByteString value = ByteString.copyFrom(Base64.getDecoder().decode(field(entry, "Value")));
        if (!session.isEmpty() && deletingSessions.computeIfAbsent(session, this::deletesItsKeys)) {
            sink.ephemeral(key);
        } else if (key.size() > KEY_BYTES) {
            sink.omit(key, "the key is longer than " + KEY_BYTES + " bytes");
        } else if (name.isEmpty()
                || name.startsWith(".consul/session/")
                || name.indexOf(0) >= 0
                || name.indexOf(0xfffd) >= 0) {
            // Consul's JSON has U+FFFD in place of invalid bytes, so the real name is unknown.
            sink.omit(key, "the key is reserved, has a zero byte, or is not UTF-8");
        } else if (value.size() > VALUE_BYTES) {
            sink.omit(key, "a value of " + value.size() + " bytes is larger than 512 KiB");
        } else {
            if (!session.isEmpty()) {
                sink.locked(key);
            }
            sink.put(new Entry(
                    key,
                    value,
                    KeyTarget.attributes(number(entry, "Flags"), number(entry, "LockIndex")),
                    EntryMetadata.ofKey(number(entry, "CreateIndex"), number(entry, "ModifyIndex"), 1),
                    null));
        }
    }

    private static long number(JsonObject object, String name) {
        return Long.parseUnsignedLong(field(object, name));
    }

    private static String field(JsonObject object, String name) {
        return object.get(name) instanceof JsonPrimitive value ? value.getAsString() : "";
    }

    /** The keys of other sessions outlive them, and so are persistent data. */
    private boolean deletesItsKeys(String session) {
        return get("session/info/" + encode(session), server.bulkTimeoutMillis(), response -> {
            requireOk(response);
            return JsonParser.parseString(text(response)) instanceof JsonArray found
                    && !found.isEmpty()
                    && field(found.get(0).getAsJsonObject(), "Behavior").equals("delete");
        });
    }

    @Override
    public void follow(Source.ChangeSink sink) {
        String query = keysPath + "?keys&separator=/&wait=3s&index=" + encode(scanIndex);
        String index;
        do {
            sink.flush();
            index = get(query, server.bulkTimeoutMillis(), this::index);
        } while (index.equals(scanIndex));
    }

    /** The status 404 means "no keys" only if it comes from Consul, which then sends an index. */
    private String index(HttpURLConnection response) throws IOException {
        if (response.getResponseCode() != HttpURLConnection.HTTP_NOT_FOUND) {
            requireOk(response);
        }
        String index = response.getHeaderField("X-Consul-Index");
        if (index == null || !index.matches("[0-9]{1,18}")) {
            throw new IOException("does not respond like Consul");
        }
        return index;
    }

    private void requireOk(HttpURLConnection response) throws IOException {
        int status = response.getResponseCode();
        if (status != HttpURLConnection.HTTP_OK) {
            String reason = "HTTP status " + status + ": " + text(response);
            throw status == 401 || status == 403 ? server.denied(reason) : server.unavailable(reason);
        }
    }

    private static String text(HttpURLConnection response) throws IOException {
        InputStream body = response.getResponseCode() < 400 ? response.getInputStream() : response.getErrorStream();
        return body == null ? "" : new String(body.readNBytes(SMALL_RESPONSE_BYTES), StandardCharsets.UTF_8).strip();
    }

    /** Reads a response while its connection is open. */
    private interface ResponseReader<T> {
        T read(HttpURLConnection response) throws IOException;
    }

    /** Unlike the newer HttpClient, HttpURLConnection has a timeout for each read of a streamed body. */
    private <T> T get(String path, int timeoutMillis, ResponseReader<T> reader) {
        TlsFiles tls = server.tls();
        try {
            URL url = URI.create((tls == null ? "http://" : "https://") + server.address() + "/v1/" + path)
                    .toURL();
            HttpURLConnection connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
            if (tls != null) {
                ((HttpsURLConnection) connection)
                        .setSSLSocketFactory(tls.context().getSocketFactory());
            }
            // A redirect would take the token to another host.
            connection.setInstanceFollowRedirects(false);
            connection.setConnectTimeout(server.timeoutMillis());
            connection.setReadTimeout(timeoutMillis);
            connection.setRequestProperty("X-Consul-Token", server.credential().get());
            try {
                return reader.read(connection);
            } finally {
                connection.disconnect();
            }
        } catch (IOException | JsonParseException | IllegalStateException | NumberFormatException e) {
            throw server.unavailable(e);
        }
    }

    @Override
    public void close() {}
}
