package dev.store.cli.migration;

import static dev.store.cli.migration.HttpCalls.field;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.MembersRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Input;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads Consul's keys with GET requests. Consul has neither pages nor a stream of changes, so each scan is one response. */
final class ConsulSource implements Source {
    /** The limits of the Consul adapter. */
    private static final int KEY_BYTES = 4_082;

    private static final int VALUE_BYTES = 512 * 1024;
    private static final String GLOBAL_MANAGEMENT = "00000000-0000-0000-0000-000000000001";

    private final Server server;
    private final ConsulApi api;
    private final String keysPath;
    private String scanIndex = "";
    private @Nullable CatalogMigration catalog;
    private String catalogNote = "The catalog is not copied; --catalog adds its nodes without an agent.";

    ConsulSource(Server server, String prefix) {
        if (prefix.startsWith("/")) {
            throw new IllegalArgumentException("--prefix: Consul's keys do not begin with a slash");
        }
        this.server = server;
        this.api = new ConsulApi(() -> server, "");
        this.keysPath = "kv/" + ConsulApi.encode(prefix);
    }

    /** Adds the catalog to the migration. Fails if ACLs hide it, because the copy would silently lack services. */
    void includeCatalog(Function<Catalog, CatalogMigration> migration) {
        Catalog own = new Catalog(api);
        if (own.isHidden()) {
            throw server.denied("its ACLs hide nodes or services; --no-catalog copies only keys");
        }
        catalog = migration.apply(own);
        catalogNote =
                "The catalog's nodes without an agent are copied with their services and checks, and get higher indexes.";
    }

    @Override
    public @Nullable CatalogMigration catalog() {
        return catalog;
    }

    @Override
    public boolean isStore(BlockingClient store) {
        String leader = api.send("status/leader", server.timeoutMillis(), response -> {
            api.requireOk(response);
            return HttpCalls.text(response);
        });
        return store
                .unary(ClusterGrpc.getMembersMethod(), MembersRequest.getDefaultInstance())
                .getMembersList()
                .stream()
                .anyMatch(member -> leader.equals("\"" + member.getRaftEndpoint() + "\""));
    }

    @Override
    public List<String> notes() {
        List<String> notes = new ArrayList<>(List.of(
                "Not copied: sessions and locks, the services and checks of agents, ACLs, prepared queries and Connect.",
                catalogNote));
        if (mayHideKeys()) {
            notes.add(
                    "Warning: without a management token, Consul may hide keys or services and not say so. Check their number.");
        }
        return notes;
    }

    private boolean mayHideKeys() {
        String token = api.get("acl/token/self", HttpCalls::text);
        return !token.contains("ACL support disabled") && !token.contains(GLOBAL_MANAGEMENT);
    }

    @Override
    public List<String> unchecked() {
        List<String> unchecked = new ArrayList<>(catalog == null ? List.of("the catalog") : List.of());
        if (mayHideKeys()) {
            unchecked.add((catalog == null ? "keys" : "keys and services") + " that Consul may hide from this token");
        }
        return unchecked;
    }

    /** The index of a prefix falls when Consul drops a tombstone. That of an unused prefix is the index of all keys, and never falls. */
    @Override
    public Source.Position position() {
        String index = api.get(keysPath + ".store-migrate-unused/?keys&consistent", api::index);
        return new Source.Position(server.address().toString(), "", Long.parseLong(index));
    }

    @Override
    public void scan(Source.Sink sink) {
        scanIndex = api.get(keysPath + "?recurse&consistent", response -> {
            String index = api.index(response);
            if (ConsulApi.isFiltered(response)) {
                sink.omit(Input.bytes("some keys"), "Consul's ACLs hide them from this token");
            }
            if (response.getResponseCode() == HttpURLConnection.HTTP_OK) {
                Map<String, Boolean> deletingSessions = new HashMap<>();
                api.forEach(response, key -> deliver(key, deletingSessions, sink));
            }
            return index;
        });
    }

    private void deliver(JsonObject entry, Map<String, Boolean> deletingSessions, Source.Sink sink) {
        String name = field(entry, "Key");
        String session = field(entry, "Session");
        ByteString key = Input.bytes(name);
        ByteString value = ByteString.copyFrom(Base64.getDecoder().decode(field(entry, "Value")));
        if (!session.isEmpty() && deletingSessions.computeIfAbsent(session, id -> deletesItsKeys(id, name))) {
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

    /** The keys of other sessions outlive them, and so are persistent data. */
    private boolean deletesItsKeys(String session, String key) {
        String behavior = firstField("session/info/" + ConsulApi.encode(session), "Behavior");
        // A hidden session looks like one that has just ended, but still holds its key.
        if (behavior.isEmpty()
                && firstField("kv/" + ConsulApi.encode(key), "Session").equals(session)) {
            throw server.denied("its ACLs hide the session that holds " + key + "; the token needs read on sessions");
        }
        return behavior.equals("delete");
    }

    /** A field of the first object in a list; empty if there is none. */
    private String firstField(String path, String name) {
        return api.get(
                path + "?consistent",
                response -> response.getResponseCode() != HttpURLConnection.HTTP_NOT_FOUND
                                && JsonParser.parseReader(api.body(response)) instanceof JsonArray found
                                && !found.isEmpty()
                        ? field(found.get(0).getAsJsonObject(), name)
                        : "");
    }

    /** A deletion raises the index of its prefix, until Consul drops the tombstone. */
    @Override
    public boolean hasForgotten(ByteString key, long revision) {
        return Long.parseLong(scanIndex) < revision;
    }

    @Override
    public void follow(Source.ChangeSink sink) {
        String query = keysPath + "?keys&separator=/&wait=3s&index=" + ConsulApi.encode(scanIndex);
        String index;
        do {
            sink.flush();
            index = api.get(query, api::index);
        } while (index.equals(scanIndex) && (catalog == null || !catalog.sourceHasChanged()));
    }

    @Override
    public void close() {}
}
