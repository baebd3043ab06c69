package dev.store.server.consul.kv;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.raft.LeaderContact;
import dev.store.server.consul.model.CompanionKeys;
import dev.store.server.consul.model.KeyOp;
import dev.store.server.consul.model.KeyOp.Verb;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.consul.protocol.ConsulResponse;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.kernel.json.LenientJson;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** One request to {@code /v1/txn}, whose operations take effect atomically. */
final class KeyTxn {
    private final ConsulRequest request;
    private final List<KeyOp> ops = new ArrayList<>();
    private final List<CatalogGet> catalogGets = new ArrayList<>();
    private final SortedMap<Integer, List<ObjectNode>> results = new TreeMap<>();
    private final SortedMap<Integer, String> errors = new TreeMap<>();

    /**
     * The errors of operations that lack a key, by position. Consul reports these before it evaluates any operation.
     */
    private final SortedMap<Integer, String> missingKeys = new TreeMap<>();

    private boolean writes;

    private KeyTxn(ConsulRequest request) {
        this.request = request;
    }

    static CompletableFuture<ConsulResponse> handle(ConsulRequest request) {
        JsonNode body = ConsulJson.readList(request.body());
        if (body.size() > Limits.TXN_OPERATIONS) {
            throw new ConsulException(
                    413,
                    "Transaction contains too many operations (" + body.size() + " > " + Limits.TXN_OPERATIONS + ")");
        }
        KeyTxn txn = new KeyTxn(request);
        for (int position = 0; position < body.size(); position++) {
            txn.add(position, body.get(position));
        }
        return txn.run();
    }

    private CompletableFuture<ConsulResponse> run() {
        if (!missingKeys.isEmpty()) {
            return response(missingKeys).completed();
        }
        return readCatalog()
                .thenCompose(read -> KvTxnRunner.run(
                        request, ops, errors.isEmpty() ? KvTxnRunner.Mode.TRANSACTION : KvTxnRunner.Mode.DRY_RUN))
                .thenApply(done -> {
                    errors.putAll(done.errors());
                    done.results()
                            .forEach((position, entries) -> results.put(
                                    position,
                                    entries.stream()
                                            .map(entry -> ConsulJson.object().set("KV", entry))
                                            .toList()));
                    return response(errors);
                });
    }

    /** The catalog is read before the keys, and not in the same atomic step. */
    private CompletableFuture<?> readCatalog() {
        if (catalogGets.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return request.backend()
                .requireAllServices(request)
                .thenCompose(permissions -> request.lockState()
                        .withFreshServices(
                                request,
                                () -> catalogGets.stream()
                                        .map(get -> get.find(request))
                                        .toList()))
                .thenAccept(found -> {
                    for (int i = 0; i < found.size(); i++) {
                        CatalogGet get = catalogGets.get(i);
                        found.get(i)
                                .ifPresentOrElse(
                                        json -> results.put(get.position(), List.of(json)),
                                        () -> errors.put(get.position(), get.notFoundMessage()));
                    }
                });
    }

    private void add(int position, JsonNode op) {
        if (ConsulJson.field(op, "KV").isMissingNode()) {
            catalogGets.add(CatalogGet.parse(request, position, op));
            return;
        }
        JsonNode kv = ConsulJson.objectField(op, "KV");
        request.requireOwnScope(kv);
        ByteString key = key(ConsulJson.text(kv, "Key"));
        ByteString value = value(kv);
        Verb verb = Verb.of(ConsulJson.text(kv, "Verb"));
        writes |= verb != null && verb.writes();
        if (key.isEmpty() && (verb == null || !verb.isTree())) {
            missingKeys.put(position, "Must provide key");
        } else if (verb == null) {
            errors.put(position, "unknown KV verb " + ConsulJson.quoteForError(ConsulJson.text(kv, "Verb")));
        } else {
            ops.add(new KeyOp(
                    position,
                    verb,
                    key,
                    value,
                    unsigned(kv, "Flags"),
                    unsigned(kv, "Index"),
                    ConsulJson.text(kv, "Session")));
        }
    }

    private static ByteString key(String name) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
            throw ConsulException.badRequest("Invalid key name: it has an unpaired surrogate (expected: UTF-8)");
        }
        ByteString key = ByteString.copyFromUtf8(name);
        CompanionKeys.check(key);
        return key;
    }

    /** Go decodes bytes from base64, with line breaks allowed, or from a list of numbers. */
    private static ByteString value(JsonNode kv) {
        JsonNode given = ConsulJson.field(kv, "Value");
        if (given.isArray()) {
            byte[] bytes = new byte[given.size()];
            for (int i = 0; i < bytes.length; i++) {
                JsonNode number = given.get(i);
                if (!number.isInt() || number.intValue() != (number.intValue() & 0xFF)) {
                    throw ConsulJson.typeError("Value", number, "a byte");
                }
                bytes[i] = (byte) number.intValue();
            }
            return ByteString.copyFrom(bytes);
        }
        try {
            String text = ConsulJson.text(kv, "Value").replace("\r", "").replace("\n", "");
            return ByteString.copyFrom(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw ConsulJson.typeError("Value", given, "base64");
        }
    }

    private static long unsigned(JsonNode kv, String name) {
        JsonNode number = ConsulJson.field(kv, name);
        if (number.isMissingNode()) {
            return 0;
        }
        if (!number.isIntegralNumber()
                || number.bigIntegerValue().signum() < 0
                || number.bigIntegerValue().bitLength() > Long.SIZE) {
            throw ConsulJson.typeError(name, number, "uint64");
        }
        return number.bigIntegerValue().longValue();
    }

    private ConsulResponse response(Map<Integer, String> failures) {
        ObjectNode json = ConsulJson.object().putNull("Results").putNull("Errors");
        if (failures.isEmpty()) {
            ArrayNode list = json.putArray("Results");
            results.values().forEach(list::addAll);
        } else {
            ArrayNode list = json.putArray("Errors");
            failures.forEach((position, what) ->
                    list.addObject().put("OpIndex", position).put("What", what));
        }
        if (!writes) {
            LeaderContact contact = request.leaderContact();
            json.put("Index", 0)
                    .put("LastContact", contact.age().toNanos())
                    .put("KnownLeader", contact.known())
                    .put("ConsistencyLevel", "");
        }
        long weight = results.values().stream()
                .flatMap(List::stream)
                .mapToLong(result ->
                        LenientJson.text(result.path("KV").path("Value")).length())
                .sum();
        return ConsulResponse.json(weight, () -> json).status(failures.isEmpty() ? 200 : 409);
    }
}
