package dev.store.server.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** {@code /v1/txn}: operations on keys that are all done, or none is. */
final class KeyTxn {
    private KeyTxn() {}

    static CompletableFuture<Answer> answer(Ask ask) {
        JsonNode body = Json.readList(ask.body());
        if (body.size() > Limits.TXN_OPERATIONS) {
            throw new ConsulException(
                    413,
                    "Transaction contains too many operations (" + body.size() + " > " + Limits.TXN_OPERATIONS + ")");
        }
        List<KeyOp> ops = new ArrayList<>();
        for (JsonNode op : body) {
            ops.add(op(op));
        }
        return KeyEdit.all(ask, ops).thenApply(KeyTxn::told);
    }

    private static KeyOp op(JsonNode op) {
        if (Json.field(op, "KV").isMissingNode()) {
            throw ConsulException.badRequest("Transaction: " + Json.shown(op.toString())
                    + " (expected: KV operations; services and nodes have routes of their own)");
        }
        JsonNode kv = Json.part(op, "KV");
        String name = Json.text(kv, "Key");
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
            throw ConsulException.badRequest("Invalid key name: it has an unpaired surrogate (expected: UTF-8)");
        }
        ByteString key = ByteString.copyFromUtf8(name);
        KeyOp.Verb verb = KeyOp.Verb.of(Json.text(kv, "Verb"));
        if ((key.isEmpty() && !verb.isTree()) || OwnKeys.isHidden(key)) {
            throw ConsulException.badRequest("Missing key name");
        }
        OwnKeys.checkRoom(key);
        byte[] value;
        try {
            value = Base64.getDecoder().decode(Json.text(kv, "Value"));
        } catch (IllegalArgumentException e) {
            throw Json.wrong("Value", Json.field(kv, "Value"), "base64");
        }
        return new KeyOp(
                verb,
                key,
                ByteString.copyFrom(value),
                whole(kv, "Flags"),
                whole(kv, "Index"),
                Json.text(kv, "Session"));
    }

    private static long whole(JsonNode kv, String name) {
        JsonNode number = Json.field(kv, name);
        if (number.isMissingNode()) {
            return 0;
        }
        if (!number.isIntegralNumber()
                || number.bigIntegerValue().signum() < 0
                || number.bigIntegerValue().bitLength() > 64) {
            throw Json.wrong(name, number, "uint64");
        }
        return number.bigIntegerValue().longValue();
    }

    private static Answer told(KeyEdit.Done done) {
        ObjectNode answer = Json.object();
        if (done.errors().isEmpty()) {
            ArrayNode results = answer.putArray("Results");
            done.results().forEach(result -> results.addObject().set("KV", result));
            answer.putNull("Errors");
            return Answer.json(answer);
        }
        answer.putNull("Results");
        ArrayNode errors = answer.putArray("Errors");
        done.errors()
                .forEach((index, what) ->
                        errors.addObject().put("OpIndex", index).put("What", what));
        return Answer.json(answer).status(409);
    }
}
