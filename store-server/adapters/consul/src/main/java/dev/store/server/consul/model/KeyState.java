package dev.store.server.consul.model;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Txn;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One key during the evaluation of a transaction: its stored state, and the state after the operations so far. */
public final class KeyState {
    /** Stands for the revision of the transaction, which is not known until it commits. */
    public static final long PENDING = -1;

    private final ByteString key;
    private final @Nullable KeyValue stored;
    private final @Nullable KeyValue meta;
    private final @Nullable KeyValue holder;
    private final @Nullable KeyValue delay;

    private @Nullable KvEntry entry;
    private long lease;
    private @Nullable SessionId acquiredBy;
    private boolean hasLockDelay;
    private boolean changed;

    /**
     * Starts from the stored state.
     *
     * @param entries the key and those of its companion keys that exist
     */
    public KeyState(ByteString key, List<KeyValue> entries) {
        this.key = key;
        stored = find(entries, key);
        meta = find(entries, CompanionKeys.meta(key));
        holder = find(entries, CompanionKeys.holder(key));
        delay = find(entries, CompanionKeys.delay(key));
        if (stored != null) {
            KvEntry plain = new KvEntry(stored);
            KvEntry known = meta == null ? plain : plain.with(meta);
            entry = holder == null ? known : known.with(holder);
            lease = holder == null ? 0 : stored.getLeaseId();
        }
    }

    private static @Nullable KeyValue find(List<KeyValue> entries, ByteString key) {
        return entries.stream()
                .filter(entry -> entry.getKey().equals(key))
                .findFirst()
                .orElse(null);
    }

    /** The key after the operations so far; null if it does not exist. */
    public @Nullable KvEntry entry() {
        return entry;
    }

    /** The session that holds the key; empty if there is none. */
    public String session() {
        return entry == null ? "" : Objects.requireNonNullElse(entry.session(), "");
    }

    /** Whether the key exists with this {@code ModifyIndex}. */
    public boolean hasIndex(long index) {
        return entry != null && !changed && entry.modifyIndex() == index;
    }

    public boolean changed() {
        return changed;
    }

    /** Whether the lock delay of the last holder's session is running. */
    public boolean isDelayed() {
        return delay != null && holder == null;
    }

    /** Puts a value. As in Consul, this keeps the lock and resets the lock index. */
    public void put(KeyOp op) {
        set(op, 0, session());
    }

    /** Puts a value for the session that holds the key, or for a session that acquires it now. */
    public void lock(KeyOp op, SessionId session, SessionRecord sessionRecord) {
        long lockIndex = entry == null ? 0 : entry.lockIndex();
        if (session().isEmpty()) {
            lockIndex++;
            lease = sessionRecord.deletes() ? session.lease() : 0;
            acquiredBy = session;
            hasLockDelay = !sessionRecord.lockDelay().isZero();
        }
        set(op, lockIndex, session.text());
    }

    public void unlock(KeyOp op) {
        lease = 0;
        acquiredBy = null;
        set(op, Objects.requireNonNull(entry).lockIndex(), "");
    }

    public void delete() {
        changed |= entry != null;
        entry = null;
        lease = 0;
        acquiredBy = null;
    }

    /** As in Consul, a write that changes nothing leaves the index as it is. */
    private void set(KeyOp op, long lockIndex, String session) {
        if (entry != null
                && entry.entry().getValue().equals(op.value())
                && entry.entry().getLeaseId() == lease
                && entry.flags() == op.flags()
                && entry.lockIndex() == lockIndex
                && session().equals(session)) {
            return;
        }
        KeyValue next = KeyValue.newBuilder()
                .setKey(key)
                .setValue(op.value())
                .setLeaseId(lease)
                .setCreateRevision(stored == null ? PENDING : stored.getCreateRevision())
                .setModRevision(PENDING)
                .build();
        entry = new KvEntry(next, op.flags(), lockIndex, session.isEmpty() ? null : session, false);
        changed = true;
    }

    /** Requires that the key's value is unchanged. This needs the permission to read it. */
    public void guardValue(Txn.Builder txn) {
        txn.addCompares(KeyWrites.unchanged(key, stored));
    }

    /** Requires that the flags and the lock state are unchanged. */
    public void guardCompanions(Txn.Builder txn) {
        if (meta == null && holder == null && delay == null) {
            txn.addCompares(KeyWrites.noCompanions(key));
        } else {
            txn.addCompares(KeyWrites.unchanged(CompanionKeys.meta(key), meta))
                    .addCompares(KeyWrites.unchanged(CompanionKeys.delay(key), delay));
            guardHolder(txn);
        }
    }

    /** Requires that the holder is unchanged. A plain put depends on nothing else. */
    public void guardHolder(Txn.Builder txn) {
        txn.addCompares(KeyWrites.unchanged(CompanionKeys.holder(key), holder));
    }

    /** Adds the operations that store the current state. */
    public void write(Txn.Builder txn) {
        KvEntry now = entry;
        if (now == null) {
            txn.addAllThen(KeyWrites.deleteWithCompanions(key));
            return;
        }
        txn.addThen(KeyWrites.put(key, now.entry().getValue(), lease));
        txn.addThen(
                now.flags() != 0 || now.lockIndex() != 0 || now.session() != null
                        ? KeyWrites.put(CompanionKeys.meta(key), now.meta(), lease)
                        : KeyWrites.delete(CompanionKeys.meta(key)));
        SessionId session = acquiredBy;
        if (session != null) {
            ByteString name = ByteString.copyFromUtf8(session.text());
            txn.addThen(KeyWrites.put(CompanionKeys.holder(key), name, session.lease()));
            txn.addThen(
                    hasLockDelay
                            ? KeyWrites.put(CompanionKeys.delay(key), name, session.delayLease())
                            : KeyWrites.delete(CompanionKeys.delay(key)));
        } else if (now.session() == null && holder != null) {
            txn.addThen(KeyWrites.unlockIfHeld(key));
        }
    }
}
