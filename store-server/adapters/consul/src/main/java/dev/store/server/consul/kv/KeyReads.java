package dev.store.server.consul.kv;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeResult;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.api.v1.TxnOpResult;
import dev.store.api.v1.TxnRequest;
import dev.store.server.consul.model.CompanionKeys;
import dev.store.server.consul.model.KeyOp;
import dev.store.server.consul.model.KeyOp.Verb;
import dev.store.server.consul.model.KeyState;
import dev.store.server.consul.model.SessionId;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.request.ConsulPermissions;
import dev.store.server.consul.request.ConsulRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The stored state that a transaction depends on, read at one revision.
 *
 * @param states the state of each key that an operation names
 * @param trees the keys of each {@code get-tree}, by the position of the operation
 * @param sessions the keys of the sessions that try to acquire a lock
 */
record KeyReads(
        Map<ByteString, KeyState> states, Map<Integer, List<KeyValue>> trees, Map<ByteString, KeyValue> sessions) {

    /** Reads on behalf of the caller. */
    static CompletableFuture<KeyReads> asCaller(
            ConsulRequest request, List<KeyOp> ops, ConsulPermissions permissions, ReadOptions read) {
        TxnRequest.Builder storeRequest =
                TxnRequest.newBuilder().setNamespace(request.namespace()).setRead(read);
        Txn.Builder txn = storeRequest.getTxnBuilder();
        addTreeReads(ops, txn);
        Map<ByteString, List<KeySelector>> parts = new LinkedHashMap<>();
        keys(ops).forEach(key -> parts.put(key, permissions.selectors(key)));
        parts.values().stream().flatMap(List::stream).forEach(keys -> txn.addThen(range(keys)));
        sessionKeys(ops).forEach(key -> txn.addThen(range(CompanionKeys.only(key))));
        return request.call(KVGrpc.getTxnMethod(), storeRequest.build()).thenApply(response -> {
            Iterator<TxnOpResult> results =
                    response.getResult().getResultsList().iterator();
            KeyReads found = new KeyReads(new LinkedHashMap<>(), trees(ops, results), new HashMap<>());
            parts.forEach((key, selectors) -> {
                List<KeyValue> entries = new ArrayList<>();
                selectors.forEach(part -> entries.addAll(entries(results.next())));
                found.states.put(key, new KeyState(key, entries));
            });
            results.forEachRemaining(
                    result -> entries(result).forEach(session -> found.sessions.put(session.getKey(), session)));
            return found;
        });
    }

    /** Reads from this member directly, for a caller that may only write. None of it may be returned to the caller. */
    static CompletableFuture<KeyReads> directly(ConsulRequest request, List<KeyOp> ops) {
        List<ByteString> wanted = Stream.concat(keys(ops).flatMap(CompanionKeys::withCompanions), sessionKeys(ops))
                .toList();
        return request.backend().read(request, wanted).thenApply(found -> {
            Map<ByteString, KeyState> states = new LinkedHashMap<>();
            keys(ops).forEach(key -> {
                List<KeyValue> entries = CompanionKeys.withCompanions(key)
                        .filter(found::containsKey)
                        .map(found::get)
                        .toList();
                states.put(key, new KeyState(key, entries));
            });
            return new KeyReads(states, Map.of(), found);
        });
    }

    /** Adds one range for each {@code get-tree}. */
    static void addTreeReads(List<KeyOp> ops, Txn.Builder txn) {
        ops.stream()
                .filter(op -> op.verb() == Verb.GET_TREE)
                .forEach(op -> txn.addThen(range(CompanionKeys.prefix(op.key()))));
    }

    /** Takes the results of the ranges that {@link #addTreeReads} has added. */
    static Map<Integer, List<KeyValue>> trees(List<KeyOp> ops, Iterator<TxnOpResult> results) {
        Map<Integer, List<KeyValue>> trees = new HashMap<>();
        ops.stream()
                .filter(op -> op.verb() == Verb.GET_TREE)
                .forEach(op -> trees.put(op.position(), entries(results.next())));
        return trees;
    }

    /** The sessions that the operations with one of these verbs name. */
    static List<SessionId> sessions(List<KeyOp> ops, List<Verb> verbs) {
        return ops.stream()
                .filter(op -> verbs.contains(op.verb()))
                .flatMap(op -> Stream.ofNullable(SessionId.parse(op.session())))
                .distinct()
                .toList();
    }

    private static Stream<ByteString> sessionKeys(List<KeyOp> ops) {
        return sessions(ops, List.of(Verb.LOCK)).stream().map(SessionId::key);
    }

    private static Stream<ByteString> keys(List<KeyOp> ops) {
        return ops.stream().filter(op -> !op.verb().isTree()).map(KeyOp::key).distinct();
    }

    private static List<KeyValue> entries(TxnOpResult result) {
        RangeResult range = result.getRange();
        if (range.getMore()) {
            throw new ConsulException(
                    413,
                    "get-tree: more than " + Limits.PAGE_ENTRIES + " stored keys or " + Limits.PAGE_BYTES
                            + " bytes; use a longer prefix, or read it with GET /v1/kv/PREFIX?recurse");
        }
        return range.getEntriesList();
    }

    private static TxnOp range(KeySelector keys) {
        return TxnOp.newBuilder()
                .setRange(Range.newBuilder()
                        .setKeys(keys)
                        .setLimit(Limits.PAGE_ENTRIES)
                        .setMaxBytes(Limits.PAGE_BYTES))
                .build();
    }
}
