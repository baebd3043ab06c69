package dev.store.server.compat.consul;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.google.protobuf.ByteString;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import dev.store.api.v1.KeySelector;
import dev.store.server.compat.consul.KeyOp.Verb;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The routes {@code /v1/kv/} and {@code /v1/txn}, which read and write the keys of a namespace. */
final class KeyRoutes {
    /** The same limit as in Consul. */
    private static final int MAX_VALUE_BYTES = 512 << 10;

    private final Indexes indexes = new Indexes();

    void add(ConsulRoutes routes) {
        routes.add("kv/", EnumSet.of(HttpMethod.GET, HttpMethod.PUT, HttpMethod.DELETE), this::answer)
                .add("kv", EnumSet.of(HttpMethod.GET, HttpMethod.DELETE), this::answer)
                .put("txn", KeyTxn::answer);
    }

    private CompletableFuture<Answer> answer(Ask ask) {
        ByteString key = Percent.path(ask.rest());
        boolean all = (ask.method() != HttpMethod.PUT && ask.params().has("recurse"))
                || (ask.method() == HttpMethod.GET && ask.params().has("keys"));
        if (key.isEmpty() && !all) {
            throw ConsulException.badRequest("Missing key name");
        }
        OwnKeys.check(key);
        return switch (ask.method().name()) {
            case "PUT" -> put(ask, key);
            case "DELETE" -> delete(ask, key);
            default -> get(ask, key, all);
        };
    }

    private CompletableFuture<Answer> get(Ask ask, ByteString key, boolean all) {
        if (all) {
            return get(ask, key, true, List.of(OwnKeys.prefix(key)));
        }
        return ask.backend()
                .permissions(ask)
                .thenCompose(permissions -> get(ask, key, false, permissions.selectors(key)));
    }

    private CompletableFuture<Answer> get(Ask ask, ByteString key, boolean all, List<KeySelector> keys) {
        boolean keysOnly = ask.params().has("keys");
        Indexes.Selected selected = new Indexes.Selected(ask.namespace(), key, all);
        Waits.Watch watch = all ? KeyChanges.of(ask, keys) : KeyChanges.ofKey(ask, key, keys);
        return Waits.answer(ask, watch, (read, known) -> {
            CompletableFuture<Entries> found = keys.size() == 1
                    ? Entries.read(ask, read, keys.get(0), keysOnly)
                    : Entries.readParts(ask, read, keys);
            return found.thenApply(entries -> {
                if (!all) {
                    entries.keep(key);
                }
                long index = Math.max(entries.modifyIndex(), indexes.of(selected, Indexes.Seen.of(entries), known));
                // Clients use the index of a key and its ModifyIndex interchangeably.
                return told(ask, key, entries).at(all || entries.all().isEmpty() ? index : entries.modifyIndex());
            });
        });
    }

    private static Answer told(Ask ask, ByteString key, Entries entries) {
        boolean names = ask.params().has("keys");
        // As in Consul, an empty result is 404, except when all keys are listed.
        if (entries.all().isEmpty() && !(names && key.isEmpty())) {
            return Answer.empty(404);
        }
        if (names) {
            // Consul also accepts the misspelling of its early versions.
            String separator = ask.params().text(ask.params().has("separator") ? "separator" : "seperator");
            return Answer.json(entries.weight(), () -> names(key, separator, entries));
        }
        if (ask.params().has("raw") && !ask.params().has("recurse")) {
            return Answer.bytes(HttpData.wrap(
                    entries.all().iterator().next().entry().getValue().toByteArray()));
        }
        return Answer.json(entries.weight(), () -> Json.each(entries.all(), entry -> entry.json(true)));
    }

    /** The distinct key names, each cut after the first separator that follows the prefix. */
    private static ArrayNode names(ByteString prefix, String separator, Entries entries) {
        int from = prefix.toStringUtf8().length();
        Set<String> names = new LinkedHashSet<>();
        for (Entry entry : entries.all()) {
            String name = entry.entry().getKey().toStringUtf8();
            int at = separator.isEmpty() ? -1 : name.indexOf(separator, Math.min(from, name.length()));
            names.add(at < 0 ? name : name.substring(0, at + separator.length()));
        }
        return Json.array(names);
    }

    private static CompletableFuture<Answer> put(Ask ask, ByteString key) {
        Params params = ask.params();
        if (ask.body().length() > MAX_VALUE_BYTES) {
            throw new ConsulException(
                    413,
                    "Request body(" + ask.body().length() + " bytes) too large, max size: " + MAX_VALUE_BYTES
                            + " bytes. See https://developer.hashicorp.com/docs/agent/config/config-files#kv_max_value_size.");
        }
        boolean acquire = params.has("acquire");
        boolean release = params.has("release");
        Long expected = params.unsigned("cas");
        if (acquire && release) {
            throw ConsulException.badRequest("Conflicting flags: acquire, release");
        }
        if (expected != null && (acquire || release)) {
            throw ConsulException.badRequest("Conflicting flags: cas, " + (acquire ? "acquire" : "release"));
        }
        Verb verb = acquire ? Verb.LOCK : release ? Verb.UNLOCK : expected != null ? Verb.CAS : Verb.SET;
        Long flags = params.unsigned("flags");
        return change(
                ask,
                new KeyOp(
                        0,
                        verb,
                        key,
                        ByteString.copyFrom(ask.body().array()),
                        flags == null ? 0 : flags,
                        expected == null ? 0 : expected,
                        acquire ? params.text("acquire") : params.text("release")));
    }

    private static CompletableFuture<Answer> delete(Ask ask, ByteString key) {
        Long expected = ask.params().unsigned("cas");
        boolean all = ask.params().has("recurse");
        if (expected != null && all) {
            throw ConsulException.badRequest("Conflicting flags: cas, recurse");
        }
        Verb verb = all ? Verb.DELETE_TREE : expected != null ? Verb.DELETE_CAS : Verb.DELETE;
        return change(ask, new KeyOp(0, verb, key, ByteString.EMPTY, 0, expected == null ? 0 : expected, ""));
    }

    private static CompletableFuture<Answer> change(Ask ask, KeyOp op) {
        return KeyEdit.run(ask, List.of(op), KeyEdit.Mode.SINGLE_WRITE).thenApply(done -> {
            String error = done.errors().get(op.position());
            if (error != null && KeyWork.isSessionError(error)) {
                throw new ConsulException(500, error);
            }
            return Answer.bool(error == null);
        });
    }
}
