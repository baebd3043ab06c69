package dev.store.server.consul.kv;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import dev.store.api.v1.ReadOptions;
import dev.store.server.consul.model.CompanionKeys;
import dev.store.server.consul.model.KeyOp;
import dev.store.server.consul.model.KeyOp.Verb;
import dev.store.server.consul.model.KvEntry;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.consul.protocol.ConsulQueryParams;
import dev.store.server.consul.protocol.ConsulResponse;
import dev.store.server.consul.protocol.PercentDecoder;
import dev.store.server.consul.request.BlockingQueries;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.consul.request.ConsulRoutes;
import dev.store.server.kernel.admission.WorkClass;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.node.ArrayNode;

/** The routes {@code /v1/kv/} and {@code /v1/txn}, which read and write the keys of a namespace. */
public final class KeyRoutes {
    /** The same limit as in Consul. */
    private static final int MAX_VALUE_BYTES = 512 << 10;

    private final BlockingIndexCache indexes = new BlockingIndexCache();
    private final KeyListCache lists = new KeyListCache();

    public void add(ConsulRoutes routes) {
        routes.add("kv/", EnumSet.of(HttpMethod.GET, HttpMethod.PUT, HttpMethod.DELETE), this::handle)
                .as(KeyRoutes::workClass)
                .add("kv", EnumSet.of(HttpMethod.GET, HttpMethod.DELETE), this::handle)
                .put("txn", KeyTxn::handle);
    }

    private static WorkClass workClass(HttpMethod method, ConsulQueryParams params) {
        return method == HttpMethod.PUT && params.has("release")
                ? WorkClass.ADMINISTRATION
                : ConsulRoutes.changeOrBlockingQuery(method, params);
    }

    private CompletableFuture<ConsulResponse> handle(ConsulRequest request) {
        ByteString key = PercentDecoder.path(request.pathSuffix());
        boolean all = (request.method() != HttpMethod.PUT && request.params().has("recurse"))
                || (request.method() == HttpMethod.GET && request.params().has("keys"));
        if (key.isEmpty() && !all) {
            throw ConsulException.badRequest("Missing key name");
        }
        CompanionKeys.check(key);
        return switch (request.method().name()) {
            case "PUT" -> put(request, key);
            case "DELETE" -> delete(request, key);
            default -> all ? list(request, key) : get(request, key);
        };
    }

    private CompletableFuture<ConsulResponse> get(ConsulRequest request, ByteString key) {
        BlockingIndexCache.Selection selected = new BlockingIndexCache.Selection(request.namespace(), key, false);
        return BlockingQueries.execute(
                request,
                KvChangeWatch.ofKey(request, indexes, selected),
                (read, known) -> KvEntries.readKey(request, read, key).thenApply(entries -> {
                    // Clients use the index of a key and its ModifyIndex interchangeably.
                    boolean exists = !entries.all().isEmpty();
                    long index = indexes.of(selected, BlockingIndexCache.ReadSummary.of(entries), exists ? 0 : known);
                    return render(request, key, entries).withIndex(exists ? entries.modifyIndex() : index);
                }));
    }

    private CompletableFuture<ConsulResponse> list(ConsulRequest request, ByteString prefix) {
        boolean keysOnly = request.params().has("keys");
        KeyListCache.Key key =
                new KeyListCache.Key(request.namespace(), prefix, keysOnly, keysOnly ? separator(request) : "");
        BlockingIndexCache.Selection selected = new BlockingIndexCache.Selection(request.namespace(), prefix, true);
        return BlockingQueries.execute(
                request,
                KvChangeWatch.ofPrefix(request, indexes, selected),
                (read, known) -> lists.list(request, read, key, options -> listing(request, options, key))
                        .thenApply(found -> found.response()
                                .withIndex(
                                        Math.max(found.modifyIndex(), indexes.of(selected, found.summary(), known)))));
    }

    private static CompletableFuture<KeyListCache.Listing> listing(
            ConsulRequest request, ReadOptions read, KeyListCache.Key key) {
        return KvEntries.read(request, read, CompanionKeys.prefix(key.prefix()), key.keysOnly())
                .thenApply(entries -> new KeyListCache.Listing(
                        render(request, key.prefix(), entries),
                        BlockingIndexCache.ReadSummary.of(entries),
                        entries.modifyIndex()));
    }

    /** Consul also accepts the misspelling of its early versions. */
    private static String separator(ConsulRequest request) {
        return request.params().text(request.params().has("separator") ? "separator" : "seperator");
    }

    private static ConsulResponse render(ConsulRequest request, ByteString key, KvEntries entries) {
        boolean names = request.params().has("keys");
        // As in Consul, an empty result is 404, except when all keys are listed.
        if (entries.all().isEmpty() && !(names && key.isEmpty())) {
            return ConsulResponse.empty(404);
        }
        if (names) {
            return ConsulResponse.json(entries.estimatedBytes(), () -> names(key, separator(request), entries));
        }
        if (request.params().has("raw") && !request.params().has("recurse")) {
            return ConsulResponse.bytes(HttpData.wrap(
                    entries.all().iterator().next().entry().getValue().toByteArray()));
        }
        return ConsulResponse.json(
                entries.estimatedBytes(), () -> ConsulJson.lazyArray(entries.all(), entry -> entry.json(true)));
    }

    /** The distinct key names, each cut after the first separator that follows the prefix. */
    private static ArrayNode names(ByteString prefix, String separator, KvEntries entries) {
        int from = prefix.toStringUtf8().length();
        Set<String> names = new LinkedHashSet<>();
        for (KvEntry entry : entries.all()) {
            String name = entry.entry().getKey().toStringUtf8();
            int at = separator.isEmpty() ? -1 : name.indexOf(separator, Math.min(from, name.length()));
            names.add(at < 0 ? name : name.substring(0, at + separator.length()));
        }
        return ConsulJson.array(names);
    }

    private static CompletableFuture<ConsulResponse> put(ConsulRequest request, ByteString key) {
        ConsulQueryParams params = request.params();
        if (request.body().length() > MAX_VALUE_BYTES) {
            throw new ConsulException(
                    413,
                    "Request body(" + request.body().length() + " bytes) too large, max size: " + MAX_VALUE_BYTES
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
        return write(
                request,
                new KeyOp(
                        0,
                        verb,
                        key,
                        ByteString.copyFrom(request.body().array()),
                        flags == null ? 0 : flags,
                        expected == null ? 0 : expected,
                        acquire ? params.text("acquire") : params.text("release")));
    }

    private static CompletableFuture<ConsulResponse> delete(ConsulRequest request, ByteString key) {
        Long expected = request.params().unsigned("cas");
        boolean all = request.params().has("recurse");
        if (expected != null && all) {
            throw ConsulException.badRequest("Conflicting flags: cas, recurse");
        }
        Verb verb = all ? Verb.DELETE_TREE : expected != null ? Verb.DELETE_CAS : Verb.DELETE;
        return write(request, new KeyOp(0, verb, key, ByteString.EMPTY, 0, expected == null ? 0 : expected, ""));
    }

    private static CompletableFuture<ConsulResponse> write(ConsulRequest request, KeyOp op) {
        return KvTxnRunner.run(request, List.of(op), KvTxnRunner.Mode.SINGLE_WRITE)
                .thenApply(done -> {
                    String error = done.errors().get(op.position());
                    if (error != null && KvTxnEvaluator.isSessionError(error)) {
                        throw new ConsulException(500, error);
                    }
                    return ConsulResponse.bool(error == null);
                });
    }
}
