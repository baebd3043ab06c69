package dev.store.server.compat.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.server.compat.consul.KeyOp.Verb;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** One request to {@code /v1/txn}, whose operations take effect atomically. */
final class KeyTxn {
    private final Ask ask;
    private final List<KeyOp> ops = new ArrayList<>();
    private final List<CatalogGet> catalogGets = new ArrayList<>();
    private final SortedMap<Integer, List<ObjectNode>> results = new TreeMap<>();
    private final SortedMap<Integer, String> errors = new TreeMap<>();

    /** Consul reports these before it evaluates any operation. */
    private final SortedMap<Integer, String> missingKeys = new TreeMap<>();

    private boolean writes;

    private KeyTxn(Ask ask) {
        this.ask = ask;
    }

    static CompletableFuture<Answer> answer(Ask ask) {
        JsonNode body = Json.readList(ask.body());
        if (body.size() > Limits.TXN_OPERATIONS) {
            throw new ConsulException(
                    413,
                    "Transaction contains too many operations (" + body.size() + " > " + Limits.TXN_OPERATIONS + ")");
        }
        KeyTxn txn = new KeyTxn(ask);
        for (int position = 0; position < body.size(); position++) {
            txn.add(position, body.get(position));
        }
        return txn.run();
    }

    private CompletableFuture<Answer> run() {
        if (!missingKeys.isEmpty()) {
            return response(missingKeys).now();
        }
        return readCatalog()
                .thenCompose(read ->
                        KeyEdit.run(ask, ops, errors.isEmpty() ? KeyEdit.Mode.TRANSACTION : KeyEdit.Mode.DRY_RUN))
                .thenApply(done -> {
                    errors.putAll(done.errors());
                    done.results()
                            .forEach((position, entries) -> results.put(
                                    position,
                                    entries.stream()
                                            .map(entry -> Json.object().<ObjectNode>set("KV", entry))
                                            .toList()));
                    return response(errors);
                });
    }

    /** The catalog is read before the keys, and not in the same atomic step. */
    private CompletableFuture<?> readCatalog() {
        if (catalogGets.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return ask.backend()
                .requireAllServices(ask)
                .thenCompose(permissions -> ask.member().withFreshServices(ask, () -> catalogGets.stream()
                        .map(get -> get.find(ask))
                        .toList()))
                .thenAccept(found -> {
                    for (int i = 0; i < found.size(); i++) {
                        CatalogGet get = catalogGets.get(i);
                        found.get(i)
                                .ifPresentOrElse(
                                        json -> results.put(get.position(), List.of(json)),
                                        () -> errors.put(get.position(), get.missing()));
                    }
                });
    }

    private void add(int position, JsonNode op) {
        if (Json.field(op, "KV").isMissingNode()) {
            catalogGets.add(CatalogGet.parse(ask, position, op));
            return;
        }
        JsonNode kv = Json.part(op, "KV");
        ask.requireOwnScope(kv);
        ByteString key = key(Json.text(kv, "Key"));
        ByteString value = value(kv);
        Verb verb = Verb.of(Json.text(kv, "Verb"));
        writes |= verb != null && verb.writes();
        if (key.isEmpty() && (verb == null || !verb.isTree())) {
            missingKeys.put(position, "Must provide key");
        } else if (verb == null) {
            errors.put(position, "unknown KV verb " + Json.shown(Json.text(kv, "Verb")));
        } else {
            ops.add(new KeyOp(
                    position,
                    verb,
                    key,
                    value,
                    unsigned(kv, "Flags"),
                    unsigned(kv, "Index"),
                    Json.text(kv, "Session")));
        }
    }

    private static ByteString key(String name) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
            throw ConsulException.badRequest("Invalid key name: it has an unpaired surrogate (expected: UTF-8)");
        }
        ByteString key = ByteString.copyFromUtf8(name);
        OwnKeys.check(key);
        return key;
    }

    /** Go decodes bytes from base64, with line breaks allowed, or from a list of numbers. */
    private static ByteString value(JsonNode kv) {
        JsonNode given = Json.field(kv, "Value");
        if (given.isArray()) {
            byte[] bytes = new byte[given.size()];
            for (int i = 0; i < bytes.length; i++) {
                JsonNode number = given.get(i);
                if (!number.isInt() || number.intValue() != (number.intValue() & 0xFF)) {
                    throw Json.wrong("Value", number, "a byte");
                }
                bytes[i] = (byte) number.intValue();
            }
            return ByteString.copyFrom(bytes);
        }
        try {
            String text = Json.text(kv, "Value").replace("\r", "").replace("\n", "");
            return ByteString.copyFrom(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw Json.wrong("Value", given, "base64");
        }
    }

    private static long unsigned(JsonNode kv, String name) {
        JsonNode number = Json.field(kv, name);
        if (number.isMissingNode()) {
            return 0;
        }
        if (!number.isIntegralNumber()
                || number.bigIntegerValue().signum() < 0
                || number.bigIntegerValue().bitLength() > Long.SIZE) {
            throw Json.wrong(name, number, "uint64");
        }
        return number.bigIntegerValue().longValue();
    }

    private Answer response(Map<Integer, String> failures) {
        ObjectNode json = Json.object().putNull("Results").putNull("Errors");
        if (failures.isEmpty()) {
            ArrayNode list = json.putArray("Results");
            results.values().forEach(list::addAll);
        } else {
            ArrayNode list = json.putArray("Errors");
            failures.forEach((position, what) ->
                    list.addObject().put("OpIndex", position).put("What", what));
        }
        if (!writes) {
            json.put("Index", 0).put("LastContact", 0).put("KnownLeader", true).put("ConsistencyLevel", "");
        }
        long weight = results.values().stream()
                .flatMap(List::stream)
                .mapToLong(result -> result.path("KV").path("Value").asText().length())
                .sum();
        return Answer.json(weight, () -> json).status(failures.isEmpty() ? 200 : 409);
    }
}
