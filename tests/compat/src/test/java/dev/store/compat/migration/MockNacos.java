package dev.store.compat.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The admin API of one namespace of Nacos 1.4.8, 2.5.5 or 3.3.2, written after the controllers of those releases, because Nacos
 * publishes no server as a package. Entries are named {@code GROUP/DATA_ID}.
 */
final class MockNacos implements AutoCloseable {
    static final String PASSWORD = "s3cret: &=%密";
    private static final Gson JSON = new GsonBuilder().serializeNulls().create();

    private record Reply(int status, @Nullable Object body) {}

    private final int major;
    private final String namespace;
    private final HttpServer server;

    /** This object's lock guards the remaining fields. */
    private final Map<String, Map<String, Object>> entries = new LinkedHashMap<>();

    private final Set<String> deletedInHistory = new HashSet<>();
    private final Set<String> betas = new HashSet<>();
    private final Set<String> unlisted = new HashSet<>();
    private final List<String> requests = new ArrayList<>();
    private Consumer<String> beforeRequest = _ -> {};
    private long lastId;
    private long clockMillis = 1_700_000_000_000L;
    private int tokenNumber;
    private int failingStatus;

    MockNacos(int major, String namespace) {
        this.major = major;
        this.namespace = namespace.equals("public") && major < 3 ? "" : namespace;
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/nacos/", this::handle);
        server.start();
    }

    String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    /** @param fields pairs of a field's name and value */
    synchronized void put(String name, String content, Object... fields) {
        Map<String, Object> entry = entries.computeIfAbsent(name, _ -> new HashMap<>(Map.of("id", "" + ++lastId)));
        deletedInHistory.remove(name);
        clockMillis += 1_000;
        entry.put(major < 3 ? "group" : "groupName", name.split("/", 2)[0]);
        entry.putAll(Map.of("dataId", name.split("/", 2)[1], "content", content, "md5", md5(content)));
        entry.putAll(Map.of("createTime", clockMillis, "modifyTime", clockMillis));
        for (int i = 0; i < fields.length; i += 2) {
            entry.put((String) fields[i], fields[i + 1]);
        }
    }

    synchronized void delete(String name) {
        lose(name);
        deletedInHistory.add(name);
    }

    /** Removes an entry with its history, as a restore of the database does. */
    synchronized void lose(String name) {
        entries.remove(name);
    }

    synchronized void setBeta(String name, boolean active) {
        var _ = active ? betas.add(name) : betas.remove(name);
    }

    /** Leaves an entry out of lists, as pages that shift do. */
    synchronized void unlist(String name) {
        unlisted.add(name);
    }

    synchronized void expireTokens() {
        tokenNumber++;
    }

    /** Makes every request fail with a status, or none if it is 0. */
    synchronized void failWith(int status) {
        failingStatus = status;
    }

    synchronized void beforeRequest(Consumer<String> action) {
        beforeRequest = action;
    }

    /** The method and URL of each request so far. */
    synchronized List<String> requests() {
        return List.copyOf(requests);
    }

    private synchronized void handle(HttpExchange exchange) throws IOException {
        String request = exchange.getRequestMethod() + " " + exchange.getRequestURI();
        requests.add(request);
        beforeRequest.accept(request);
        String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        Map<String, String> parameters = new HashMap<>();
        for (String pair : (Objects.toString(exchange.getRequestURI().getRawQuery(), "") + "&" + form).split("&", -1)) {
            String[] parts = pair.split("=", 2);
            parameters.put(parts[0], parts.length < 2 ? "" : URLDecoder.decode(parts[1], UTF_8));
        }
        Reply reply = reply(
                exchange.getRequestURI().getPath().substring("/nacos/".length()),
                parameters,
                ("Bearer token-" + tokenNumber)
                        .equals(exchange.getRequestHeaders().getFirst("Authorization")));
        byte[] body = reply.body == null ? new byte[0] : JSON.toJson(reply.body).getBytes(UTF_8);
        exchange.sendResponseHeaders(reply.status, body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private Reply reply(String path, Map<String, String> parameters, boolean authenticated) {
        if (failingStatus != 0 || !path.startsWith(major < 3 ? "v1/" : "v3/")) {
            return new Reply(failingStatus == 0 ? 404 : failingStatus, Map.of("error", "Not Found"));
        }
        if (path.equals(major < 3 ? "v1/auth/users/login" : "v3/auth/user/login")) {
            // A proxy's error page can repeat the request.
            return "nacos".equals(parameters.get("username")) && PASSWORD.equals(parameters.get("password"))
                    ? new Reply(200, Map.of("accessToken", "token-" + tokenNumber, "tokenTtl", 18_000))
                    : new Reply(403, parameters);
        }
        if (!authenticated) {
            return new Reply(403, Map.of("message", "token expired!"));
        }
        boolean known = namespace.equals(parameters.get(major < 3 ? "tenant" : "namespaceId"));
        String group = parameters.getOrDefault(major < 3 ? "group" : "groupName", "");
        String name = group + "/" + parameters.get("dataId");
        if (path.equals(major < 3 ? "v1/cs/history" : "v3/admin/cs/history/list")) {
            String operation = deletedInHistory.contains(name) ? "D         " : "U         ";
            return found(page(List.of(Map.of("opType", operation)), parameters));
        }
        if (major < 3 ? "accurate".equals(parameters.get("search")) : path.equals("v3/admin/cs/config/list")) {
            return found(page(known ? rows(group) : List.of(), parameters));
        }
        if (major < 3 ? "true".equals(parameters.get("beta")) : path.equals("v3/admin/cs/config/beta")) {
            Map<String, Object> beta = betas.contains(name) ? Map.of("content", "beta") : null;
            return major < 3 ? found(envelope(200, beta)) : found(beta);
        }
        if (major < 3 ? "all".equals(parameters.get("show")) : path.equals("v3/admin/cs/config")) {
            return found(known ? entries.get(name) : null);
        }
        return new Reply(404, Map.of("error", "Not Found"));
    }

    private List<Map<String, Object>> rows(String group) {
        List<Map<String, Object>> rows = new ArrayList<>();
        entries.forEach((name, entry) -> {
            if (!unlisted.contains(name) && (group.isEmpty() || name.startsWith(group + "/"))) {
                Map<String, Object> row = new HashMap<>(entry);
                row.keySet().retainAll(Set.of("id", "dataId", "group", "groupName", "appName", "type"));
                row.put(major < 3 ? "content" : "md5", entry.get(major < 3 ? "content" : "md5"));
                rows.add(row);
            }
        });
        return rows;
    }

    private static Map<String, Object> page(List<?> items, Map<String, String> parameters) {
        int size = Integer.parseInt(parameters.getOrDefault("pageSize", "100"));
        long skipped = (Long.parseLong(parameters.getOrDefault("pageNo", "1")) - 1) * size;
        return Map.of(
                "totalCount",
                items.size(),
                "pageItems",
                items.stream().skip(skipped).limit(size).toList());
    }

    private Reply found(@Nullable Object data) {
        if (major < 3) {
            return new Reply(200, data);
        }
        return data == null ? new Reply(404, envelope(20_004, "not found")) : new Reply(200, envelope(0, data));
    }

    private static Map<String, @Nullable Object> envelope(int code, @Nullable Object data) {
        Map<String, @Nullable Object> envelope = new HashMap<>();
        envelope.put("code", code);
        envelope.put("data", data);
        return envelope;
    }

    private static String md5(String content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(content.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
