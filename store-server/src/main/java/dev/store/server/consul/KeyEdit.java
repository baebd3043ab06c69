package dev.store.server.consul;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Put;
import dev.store.api.v1.Range;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.api.v1.TxnOpResult;
import dev.store.api.v1.TxnRequest;
import dev.store.api.v1.TxnResponse;
import dev.store.server.consul.KeyOp.Verb;
import dev.store.server.http.PermissionChecks;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Runs operations on keys atomically. It reads what they depend on, evaluates them, and writes the result if nothing has changed in
 * the meantime; otherwise it starts again.
 *
 * <p>A put must keep the key's lock, so it depends on stored state even if the caller may only write. For such a caller the state is
 * read from this member directly, and none of it is returned.
 */
final class KeyEdit {
    private static final int TRIES = 20;
    private static final Set<Verb> WRITES = EnumSet.of(Verb.SET, Verb.LOCK, Verb.UNLOCK, Verb.DELETE, Verb.DELETE_TREE);

    private final Ask ask;
    private final List<KeyOp> ops;
    private final Permissions permissions;
    private final boolean writeOnly;

    private KeyEdit(Ask ask, List<KeyOp> ops, Permissions permissions) {
        this.ask = ask;
        this.ops = ops;
        this.permissions = permissions;
        this.writeOnly = ops.stream().allMatch(op -> WRITES.contains(op.verb()) && permissions.mayWrite(names(op)))
                && !ops.stream().allMatch(op -> permissions.mayRead(names(op)));
    }

    /** What the operations depend on: the entries for each operation, and the keys of the sessions that want to lock. */
    private record Stored(List<List<KeyValue>> entries, Map<ByteString, KeyValue> sessions) {}

    /**
     * What became of them.
     *
     * @param results entries, for the operations that show some
     * @param errors by the number of the operation; with any, nothing was changed
     */
    record Done(List<ObjectNode> results, Map<Integer, String> errors) {}

    /** Runs the operations of a transaction. */
    static CompletableFuture<Done> all(Ask ask, List<KeyOp> ops) {
        if (ops.isEmpty()) {
            PermissionChecks.declarePublic(ask.context());
            return CompletableFuture.completedFuture(new Done(List.of(), Map.of()));
        }
        return ask.backend().permissions(ask).thenCompose(permissions -> new KeyEdit(ask, ops, permissions).attempt(1));
    }

    /** Runs one operation for a caller that wants no entries, without reading first where possible. */
    static CompletableFuture<Done> one(Ask ask, KeyOp op) {
        return ask.backend().permissions(ask).thenCompose(permissions -> {
            KeyEdit edit = new KeyEdit(ask, List.of(op), permissions);
            if (op.verb() == Verb.DELETE || op.verb() == Verb.DELETE_TREE) {
                return edit.commit(
                                Txn.newBuilder().addAllThen(edit.deletion(op)).build())
                        .thenApply(done -> new Done(List.of(), Map.of()));
            }
            return op.verb() == Verb.SET && op.flags() == 0 ? edit.putPlain(op) : edit.attempt(1);
        });
    }

    private static KeySelector names(KeyOp op) {
        return op.verb().isTree() ? OwnKeys.prefix(op.key()) : OwnKeys.only(op.key());
    }

    /** Most keys have nothing behind them, and need not be read. */
    private CompletableFuture<Done> putPlain(KeyOp op) {
        Txn put = Txn.newBuilder()
                .addCompares(KeyState.nothingBehind(op.key()))
                .addThen(TxnOp.newBuilder()
                        .setPut(Put.newBuilder().setKey(op.key()).setValue(op.value())))
                .build();
        return commit(put)
                .thenCompose(response -> response.getResult().getSucceeded()
                        ? CompletableFuture.completedFuture(new Done(List.of(), Map.of()))
                        : attempt(1));
    }

    private CompletableFuture<TxnResponse> commit(Txn txn) {
        return ask.call(
                KVGrpc.getTxnMethod(),
                TxnRequest.newBuilder()
                        .setNamespace(ask.namespace())
                        .setRead(ReadOptions.getDefaultInstance())
                        .setTxn(txn)
                        .build());
    }

    private List<TxnOp> deletion(KeyOp op) {
        return (op.verb() == Verb.DELETE ? permissions.selectors(op.key()) : OwnKeys.tree(op.key()))
                .stream()
                        .map(keys -> TxnOp.newBuilder()
                                .setDelete(Delete.newBuilder().setKeys(keys))
                                .build())
                        .toList();
    }

    private CompletableFuture<Done> attempt(int number) {
        if (number > TRIES) {
            throw new ConsulException(
                    500, "keys changed " + TRIES + " times while they were to be changed (expected: fewer writers)");
        }
        return (writeOnly ? readDirectly() : read()).thenCompose(stored -> ask.backend()
                .requireOwn(ask, sessions(Set.of(Verb.LOCK, Verb.UNLOCK)))
                .thenCompose(own -> write(stored, number)));
    }

    private List<SessionId> sessions(Set<Verb> verbs) {
        return ops.stream()
                .filter(op -> verbs.contains(op.verb()))
                .flatMap(op -> Stream.ofNullable(SessionId.parse(op.session())))
                .distinct()
                .toList();
    }

    private CompletableFuture<Stored> read() {
        List<List<KeySelector>> wanted = ops.stream()
                .map(op -> op.verb().isTree() ? List.of(OwnKeys.prefix(op.key())) : permissions.selectors(op.key()))
                .toList();
        Txn.Builder read = Txn.newBuilder();
        wanted.forEach(parts -> parts.forEach(keys -> read.addThen(range(keys))));
        for (SessionId session : sessions(Set.of(Verb.LOCK))) {
            read.addThen(range(KeySelector.newBuilder().setKey(session.key()).build()));
        }
        return commit(read.build()).thenApply(response -> {
            Iterator<TxnOpResult> results =
                    response.getResult().getResultsList().iterator();
            Stored stored = new Stored(new ArrayList<>(), new LinkedHashMap<>());
            for (List<KeySelector> parts : wanted) {
                List<KeyValue> entries = new ArrayList<>();
                parts.forEach(part -> entries.addAll(results.next().getRange().getEntriesList()));
                stored.entries.add(entries);
            }
            results.forEachRemaining(result -> result.getRange()
                    .getEntriesList()
                    .forEach(session -> stored.sessions.put(session.getKey(), session)));
            return stored;
        });
    }

    private CompletableFuture<Stored> readDirectly() {
        List<ByteString> keys = Stream.concat(
                        ops.stream().flatMap(KeyEdit::withCompanions),
                        sessions(Set.of(Verb.LOCK)).stream().map(SessionId::key))
                .toList();
        return ask.backend()
                .read(ask, keys)
                .thenApply(found -> new Stored(
                        ops.stream()
                                .map(op -> withCompanions(op)
                                        .filter(found::containsKey)
                                        .map(found::get)
                                        .toList())
                                .toList(),
                        found));
    }

    private static Stream<ByteString> withCompanions(KeyOp op) {
        ByteString key = op.key();
        return op.verb().isTree()
                ? Stream.of()
                : Stream.of(key, OwnKeys.meta(key), OwnKeys.holder(key), OwnKeys.delay(key));
    }

    private static TxnOp range(KeySelector keys) {
        return TxnOp.newBuilder().setRange(Range.newBuilder().setKeys(keys)).build();
    }

    private CompletableFuture<Done> write(Stored stored, int number) {
        Map<ByteString, KeyState> states = new LinkedHashMap<>();
        KeyWork work = new KeyWork(states, stored.sessions);
        for (int i = 0; i < ops.size(); i++) {
            KeyOp op = ops.get(i);
            List<KeyValue> entries = stored.entries.get(i);
            if (!op.verb().isTree()) {
                states.computeIfAbsent(op.key(), key -> new KeyState(key, entries));
            }
            work.apply(i, op, entries);
        }
        if (!work.errors().isEmpty()) {
            return CompletableFuture.completedFuture(new Done(List.of(), work.errors()));
        }
        Txn.Builder txn = Txn.newBuilder();
        ops.stream().filter(op -> op.verb() == Verb.DELETE_TREE).forEach(op -> txn.addAllThen(deletion(op)));
        states.forEach((key, state) -> {
            if (state.changed()) {
                state.write(txn, permissions.selectors(key));
            }
        });
        if (txn.getThenCount() == 0) {
            return CompletableFuture.completedFuture(done(work, 0));
        }
        states.forEach((key, state) -> state.guard(txn, !writeOnly || permissions.mayRead(OwnKeys.only(key))));
        return commit(txn.build())
                .thenCompose(response -> response.getResult().getSucceeded()
                        ? CompletableFuture.completedFuture(
                                done(work, response.getHeader().getRevision()))
                        : attempt(number + 1));
    }

    private Done done(KeyWork work, long revision) {
        List<ObjectNode> shown = work.results(revision).stream()
                .filter(entry -> !writeOnly
                        || permissions.isShown(OwnKeys.only(
                                ByteString.copyFromUtf8(entry.path("Key").asText()))))
                .toList();
        return new Done(shown, Map.of());
    }
}
