package dev.store.server.consul.model;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KeyValue;
import dev.store.server.consul.protocol.ConsulJson;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * A key with its flags and lock state, as Consul shows it.
 *
 * @param flags an unsigned number that the client chose
 * @param lockIndex how often a session has acquired the key since its last plain put
 * @param session the session that holds the key; null if none does
 * @param heldWhenWritten whether a session held the key right after its last write
 */
public record KvEntry(
        KeyValue entry,
        long flags,
        long lockIndex,
        @Nullable String session,
        boolean heldWhenWritten) {
    /**
     * Precedes the lock index of a held key. Earlier versions parse it as the sign of the number, so they read the same
     * index.
     */
    private static final String HELD = "+";

    public KvEntry(KeyValue entry) {
        this(entry, 0, 0, null, false);
    }

    /** Adds the information of one companion key. */
    public KvEntry with(KeyValue companion) {
        if (CompanionKeys.isHolder(companion.getKey())) {
            return new KvEntry(entry, flags, lockIndex, companion.getValue().toStringUtf8(), heldWhenWritten);
        }
        // A companion key that is older than its key was left behind when the key was deleted through another
        // interface.
        if (!CompanionKeys.isMeta(companion.getKey()) || companion.getModRevision() < entry.getCreateRevision()) {
            return this;
        }
        String[] parts = companion.getValue().toStringUtf8().split(" ", 2);
        String locks = parts[parts.length - 1];
        boolean held = locks.startsWith(HELD) && companion.getModRevision() == entry.getModRevision();
        try {
            return new KvEntry(entry, Long.parseUnsignedLong(parts[0]), Long.parseLong(locks), session, held);
        } catch (NumberFormatException e) {
            return this;
        }
    }

    /** The value of the companion key that holds the flags. */
    ByteString meta() {
        return ByteString.copyFromUtf8(Long.toUnsignedString(flags) + " " + (session == null ? "" : HELD) + lockIndex);
    }

    /**
     * Consul's {@code ModifyIndex}, which must rise when the holder's session is invalidated.
     *
     * <p>Invalidating a session deletes only the companion key that names the holder, so the key keeps its revision m.
     * Its index is then m + 1. No other version of the key has that index: the session was invalidated at revision m +
     * 1 or later, so the next write has at least m + 2. Every member computes the same index, in the same revision in
     * which the session is invalidated.
     */
    public long modifyIndex() {
        return entry.getModRevision() + (heldWhenWritten && session == null ? 1 : 0);
    }

    public ObjectNode json(boolean value) {
        ObjectNode json = ConsulJson.object()
                .put("LockIndex", lockIndex)
                .put("Key", entry.getKey().toStringUtf8());
        json.set(
                "Flags",
                flags >= 0 ? json.numberNode(flags) : json.numberNode(new BigInteger(Long.toUnsignedString(flags))));
        if (value && !entry.getValue().isEmpty()) {
            json.put("Value", entry.getValue().toByteArray());
        } else {
            json.putNull("Value");
        }
        if (session != null) {
            json.put("Session", session);
        }
        return json.put("CreateIndex", entry.getCreateRevision()).put("ModifyIndex", modifyIndex());
    }
}
