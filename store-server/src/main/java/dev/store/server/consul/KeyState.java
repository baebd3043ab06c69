package dev.store.server.consul;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Compare;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Put;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One key while a transaction is worked out: what was read of it, and what becomes of it. */
final class KeyState {
    private final ByteString key;
    private final @Nullable KeyValue read;
    private final @Nullable KeyValue meta;
    private final @Nullable KeyValue holder;
    private final @Nullable KeyValue delay;

    private @Nullable Entry entry;
    private long lease;
    private @Nullable SessionId taker;
    private boolean delays;
    private boolean changed;

    /** @param entries the key and what stands behind it */
    KeyState(ByteString key, List<KeyValue> entries) {
        this.key = key;
        read = find(entries, key);
        meta = find(entries, OwnKeys.meta(key));
        holder = find(entries, OwnKeys.holder(key));
        delay = find(entries, OwnKeys.delay(key));
        if (read != null) {
            Entry plain = new Entry(read);
            Entry known = meta == null ? plain : plain.with(meta);
            entry = holder == null ? known : known.with(holder);
            lease = holder == null ? 0 : read.getLeaseId();
        }
    }

    private static @Nullable KeyValue find(List<KeyValue> entries, ByteString key) {
        return entries.stream()
                .filter(entry -> entry.getKey().equals(key))
                .findFirst()
                .orElse(null);
    }

    /** The key as it is after what was done so far; null if it does not exist. */
    @Nullable
    Entry entry() {
        return entry;
    }

    boolean changed() {
        return changed;
    }

    /** Whether its last holder has ended a short while ago. */
    boolean isDelayed() {
        return delay != null && holder == null;
    }

    void put(ByteString value, long flags) {
        Entry before = entry;
        KeyValue.Builder next = before == null ? KeyValue.newBuilder().setKey(key) : before.entry().toBuilder();
        entry = new Entry(
                next.setValue(value).build(),
                flags,
                before == null ? 0 : before.lockIndex(),
                before == null ? null : before.session());
        changed = true;
    }

    /**
     * Has a session take the key, which was put before.
     *
     * @param session keeps it until it ends
     */
    void take(SessionId session, SessionRecord about) {
        Entry before = java.util.Objects.requireNonNull(entry);
        entry = new Entry(before.entry(), before.flags(), before.lockIndex() + 1, session.text());
        lease = about.deletes() ? session.lease() : 0;
        taker = session;
        delays = !about.lockDelay().isZero();
    }

    /** Has the holder give the key back. */
    void giveBack() {
        Entry before = java.util.Objects.requireNonNull(entry);
        entry = new Entry(before.entry(), before.flags(), before.lockIndex(), null);
        lease = 0;
        taker = null;
        changed = true;
    }

    void delete() {
        entry = null;
        taker = null;
        changed = true;
    }

    /**
     * Demands that all is still as it was read.
     *
     * @param withKey false guards only the flags and the lock state, which needs no permission to read
     */
    void guard(Txn.Builder txn, boolean withKey) {
        if (withKey) {
            txn.addCompares(same(key, read));
        }
        if (meta == null && holder == null && delay == null) {
            txn.addCompares(nothingBehind(key));
        } else {
            txn.addCompares(same(OwnKeys.meta(key), meta))
                    .addCompares(same(OwnKeys.holder(key), holder))
                    .addCompares(same(OwnKeys.delay(key), delay));
        }
    }

    static Compare nothingBehind(ByteString key) {
        return Compare.newBuilder()
                .setKeys(OwnKeys.behind(key))
                .setOperator(Compare.Operator.OPERATOR_EQUAL)
                .setExists(false)
                .build();
    }

    private static Compare same(ByteString key, @Nullable KeyValue entry) {
        return Compare.newBuilder()
                .setKeys(KeySelector.newBuilder().setKey(key))
                .setOperator(Compare.Operator.OPERATOR_EQUAL)
                .setModRevision(entry == null ? 0 : entry.getModRevision())
                .build();
    }

    /**
     * Writes what has changed.
     *
     * @param parts select the key with its companion keys
     */
    void write(Txn.Builder txn, List<KeySelector> parts) {
        Entry now = entry;
        if (now == null) {
            parts.forEach(keys ->
                    txn.addThen(TxnOp.newBuilder().setDelete(Delete.newBuilder().setKeys(keys))));
            return;
        }
        put(txn, key, now.entry().getValue(), lease);
        if (now.flags() != 0 || now.lockIndex() != 0) {
            put(txn, OwnKeys.meta(key), Entry.meta(now.flags(), now.lockIndex()), lease);
        } else if (meta != null) {
            delete(txn, OwnKeys.meta(key));
        }
        SessionId session = taker;
        if (session != null) {
            put(txn, OwnKeys.holder(key), ByteString.copyFromUtf8(session.text()), session.lease());
            if (delays) {
                put(txn, OwnKeys.delay(key), ByteString.copyFromUtf8(session.text()), session.delayLease());
            }
        } else if (now.session() == null && holder != null) {
            delete(txn, OwnKeys.holder(key));
            delete(txn, OwnKeys.delay(key));
        }
    }

    private static void put(Txn.Builder txn, ByteString key, ByteString value, long lease) {
        txn.addThen(TxnOp.newBuilder()
                .setPut(Put.newBuilder().setKey(key).setValue(value).setLeaseId(lease)));
    }

    private static void delete(Txn.Builder txn, ByteString key) {
        txn.addThen(TxnOp.newBuilder()
                .setDelete(Delete.newBuilder().setKeys(KeySelector.newBuilder().setKey(key))));
    }
}
