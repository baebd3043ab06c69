package dev.store.server.consul.kv;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KeyValue;
import dev.store.server.consul.model.KeyOp;
import dev.store.server.consul.model.KeyOp.Verb;
import dev.store.server.consul.model.KeyState;
import dev.store.server.consul.model.KvEntry;
import dev.store.server.consul.model.SessionId;
import dev.store.server.consul.model.SessionRecord;
import dev.store.server.consul.protocol.ConsulJson;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Evaluates KV operations in order, each on the state that the earlier ones leave. It writes nothing. */
final class KvTxnEvaluator {
    private static final String MISSING_SESSION = "missing session";
    private static final String INVALID_SESSION = "invalid session ";

    private final Map<ByteString, KeyState> states;
    private final Map<ByteString, KeyValue> sessions;
    private final List<ByteString> deletedTrees = new ArrayList<>();
    private final SortedMap<Integer, String> errors = new TreeMap<>();

    /** By the position of the operation: computes its results from the stored keys of its prefix. */
    private final Map<Integer, Function<List<KeyValue>, List<ObjectNode>>> results = new HashMap<>();

    /**
     * Starts an evaluation.
     *
     * @param states the state of each key that an operation names
     * @param sessions the keys of the sessions that try to acquire a lock
     */
    KvTxnEvaluator(Map<ByteString, KeyState> states, Map<ByteString, KeyValue> sessions) {
        this.states = states;
        this.sessions = sessions;
    }

    /** Whether an error is about the request's session. Outside a transaction, that is status 500 and not {@code false}. */
    static boolean isSessionError(String error) {
        return error.equals(MISSING_SESSION) || error.startsWith(INVALID_SESSION);
    }

    SortedMap<Integer, String> errors() {
        return errors;
    }

    List<ByteString> deletedTrees() {
        return deletedTrees;
    }

    /**
     * The results, by the position of the operation.
     *
     * @param revision the revision at which the transaction was written
     * @param trees for each {@code get-tree}, the stored keys of its prefix before the transaction
     */
    SortedMap<Integer, List<ObjectNode>> results(long revision, Map<Integer, List<KeyValue>> trees) {
        SortedMap<Integer, List<ObjectNode>> all = new TreeMap<>();
        results.forEach((position, result) -> all.put(position, result.apply(trees.getOrDefault(position, List.of()))));
        all.values().stream().flatMap(List::stream).forEach(json -> {
            for (String index : List.of("CreateIndex", "ModifyIndex")) {
                if (json.path(index).asLong() == KeyState.PENDING) {
                    json.put(index, revision);
                }
            }
        });
        return all;
    }

    void apply(List<KeyOp> ops) {
        // Consul checks lock delays first, and then reports no other errors.
        for (KeyOp op : ops) {
            if (op.verb() == Verb.LOCK && state(op).isDelayed()) {
                errors.put(op.position(), "failed to lock key " + name(op) + " due to lock delay");
            }
        }
        if (!errors.isEmpty()) {
            return;
        }
        for (KeyOp op : ops) {
            String error = apply(op);
            if (error != null) {
                errors.put(op.position(), error);
            }
        }
    }

    private @Nullable String apply(KeyOp op) {
        return switch (op.verb()) {
            case SET, CAS -> put(op, state(op));
            case LOCK -> lock(op, state(op));
            case UNLOCK -> unlock(op, state(op));
            case DELETE, DELETE_CAS -> delete(op, state(op));
            case GET, GET_OR_EMPTY, CHECK_INDEX, CHECK_SESSION -> get(op, state(op));
            case CHECK_NOT_EXISTS -> state(op).entry() == null ? null : "key " + name(op) + " exists";
            case GET_TREE -> getTree(op);
            case DELETE_TREE -> deleteTree(op);
        };
    }

    private @Nullable String put(KeyOp op, KeyState state) {
        if (op.verb() == Verb.CAS && (op.index() == 0 ? state.entry() != null : !state.hasIndex(op.index()))) {
            return "failed to set key " + name(op) + ", index is stale";
        }
        state.put(op);
        return addResult(op, state);
    }

    private @Nullable String lock(KeyOp op, KeyState state) {
        if (op.session().isEmpty()) {
            return MISSING_SESSION;
        }
        SessionId session = SessionId.parse(op.session());
        KeyValue sessionKey = session == null ? null : sessions.get(session.key());
        if (session == null || sessionKey == null) {
            return INVALID_SESSION + ConsulJson.quoteForError(op.session());
        }
        if (!state.session().isEmpty() && !state.session().equals(session.text())) {
            return "failed to lock key " + name(op) + ", lock is already held";
        }
        state.lock(op, session, SessionRecord.of(sessionKey));
        return addResult(op, state);
    }

    private @Nullable String unlock(KeyOp op, KeyState state) {
        if (op.session().isEmpty()) {
            return MISSING_SESSION;
        }
        if (!op.session().equalsIgnoreCase(state.session())) {
            return "failed to unlock key " + name(op) + ", lock isn't held, or is held by another session";
        }
        state.unlock(op);
        return addResult(op, state);
    }

    private static @Nullable String delete(KeyOp op, KeyState state) {
        if (op.verb() == Verb.DELETE_CAS && state.entry() != null && !state.hasIndex(op.index())) {
            return "failed to delete key " + name(op) + ", index is stale";
        }
        state.delete();
        return null;
    }

    private @Nullable String get(KeyOp op, KeyState state) {
        KvEntry entry = state.entry();
        if (entry == null && op.verb() == Verb.GET_OR_EMPTY) {
            KvEntry empty = new KvEntry(KeyValue.newBuilder().setKey(op.key()).build());
            results.put(op.position(), tree -> List.of(empty.json(true)));
            return null;
        }
        if (entry == null) {
            String check = op.verb() == Verb.CHECK_INDEX ? "failed to check index, " : "failed to check session, ";
            return (op.verb() == Verb.GET ? "" : check) + "key " + name(op) + " doesn't exist";
        }
        if (op.verb() == Verb.CHECK_INDEX && !state.hasIndex(op.index())) {
            return "failed index check for key " + name(op) + ", current modify index "
                    + (state.changed() ? "of this transaction" : Long.toString(entry.modifyIndex())) + " != "
                    + Long.toUnsignedString(op.index());
        }
        if (op.verb() == Verb.CHECK_SESSION && !op.session().equalsIgnoreCase(state.session())) {
            return "failed session check for key " + name(op) + ", current session "
                    + ConsulJson.quoteForError(state.session()) + " != " + ConsulJson.quoteForError(op.session());
        }
        return addResult(op, state);
    }

    private @Nullable String deleteTree(KeyOp op) {
        if (deletedTrees.stream().noneMatch(op.key()::startsWith)) {
            deletedTrees.removeIf(inner -> inner.startsWith(op.key()));
            deletedTrees.add(op.key());
        }
        states.forEach((key, state) -> {
            if (key.startsWith(op.key())) {
                state.delete();
            }
        });
        return null;
    }

    /** The result is the stored tree with the changes of the earlier operations. */
    private @Nullable String getTree(KeyOp op) {
        List<ByteString> deleted = List.copyOf(deletedTrees);
        List<KvEntry> named = states.values().stream()
                .map(KeyState::entry)
                .filter(entry -> entry != null && entry.entry().getKey().startsWith(op.key()))
                .toList();
        results.put(op.position(), tree -> {
            Map<ByteString, KvEntry> entries = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
            tree.forEach(stored -> KvEntries.collect(entries, stored));
            entries.keySet()
                    .removeIf(key -> states.containsKey(key) || deleted.stream().anyMatch(key::startsWith));
            named.forEach(entry -> entries.put(entry.entry().getKey(), entry));
            return entries.values().stream().map(entry -> entry.json(true)).toList();
        });
        return null;
    }

    private @Nullable String addResult(KeyOp op, KeyState state) {
        KvEntry entry = Objects.requireNonNull(state.entry());
        boolean withValue = op.verb() == Verb.GET || op.verb() == Verb.GET_OR_EMPTY;
        results.put(op.position(), tree -> List.of(entry.json(withValue)));
        return null;
    }

    private KeyState state(KeyOp op) {
        return Objects.requireNonNull(states.get(op.key()));
    }

    private static String name(KeyOp op) {
        return ConsulJson.quoteForError(op.key().toStringUtf8());
    }
}
