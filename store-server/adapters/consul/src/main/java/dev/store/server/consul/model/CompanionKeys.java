package dev.store.server.consul.model;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeySpan;
import dev.store.raft.access.ConsulKeys;
import dev.store.raft.keyspace.KeyRange;
import dev.store.server.consul.protocol.ConsulException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds the names of companion keys: the hidden keys that store the Consul flags and the lock state of an ordinary
 * key. Companion keys sort right after their key, so that one range or watch covers them all. A permission on the key
 * also applies to them; see {@link ConsulKeys}.
 */
public final class CompanionKeys {
    /** The prefix of the keys that describe sessions. */
    public static final ByteString SESSIONS = ConsulKeys.SESSIONS;

    private static final ByteString SEPARATOR = ConsulKeys.MARK;
    private static final ByteString META = SEPARATOR.concat(ByteString.copyFromUtf8("meta"));
    private static final ByteString HOLDER = SEPARATOR.concat(ByteString.copyFromUtf8("holder"));
    private static final ByteString DELAY = SEPARATOR.concat(ByteString.copyFromUtf8("delay"));
    private static final ByteString END = ByteString.copyFromUtf8("\0consul0");

    private CompanionKeys() {}

    /** The companion key with the flags and the lock index. */
    public static ByteString meta(ByteString key) {
        return key.concat(META);
    }

    /** The companion key that names the session that holds the key. It is attached to the session's lease. */
    public static ByteString holder(ByteString key) {
        return key.concat(HOLDER);
    }

    /** The companion key that enforces the lock delay: no session can acquire the key until it expires. */
    static ByteString delay(ByteString key) {
        return key.concat(DELAY);
    }

    public static boolean isMeta(ByteString key) {
        return key.endsWith(META);
    }

    static boolean isHolder(ByteString key) {
        return key.endsWith(HOLDER);
    }

    public static boolean isDelay(ByteString key) {
        return key.endsWith(DELAY);
    }

    /** The key to which a companion key belongs. */
    public static ByteString of(ByteString companion) {
        return companion.substring(
                0, companion.size() - (isMeta(companion) ? META : isHolder(companion) ? HOLDER : DELAY).size());
    }

    /** Whether a key is internal, and hidden from Consul clients. */
    public static boolean isHidden(ByteString key) {
        return key.startsWith(SESSIONS) || isMeta(key) || isHolder(key) || isDelay(key);
    }

    /** A key and its three companion keys. */
    public static Stream<ByteString> withCompanions(ByteString key) {
        return Stream.of(key, meta(key), holder(key), delay(key));
    }

    /** Fails for a reserved key, and for one that is too long to have companion keys. */
    public static void check(ByteString key) {
        if (isHidden(key)) {
            throw ConsulException.badRequest("Key name is reserved");
        }
        int maxBytes = Limits.KEY_BYTES - HOLDER.size();
        if (key.size() > maxBytes) {
            throw ConsulException.badRequest("Key name: " + key.size() + " bytes (expected: at most " + maxBytes + ")");
        }
    }

    /** Selects a key and its companion keys. */
    public static KeySelector withKey(ByteString key) {
        return span(key, key.concat(END));
    }

    /** Selects only the companion keys of a key. */
    public static KeySelector companionsOf(ByteString key) {
        return span(key.concat(SEPARATOR), key.concat(END));
    }

    public static KeySelector only(ByteString key) {
        return KeySelector.newBuilder().setKey(key).build();
    }

    public static KeySelector prefix(ByteString prefix) {
        return KeySelector.newBuilder().setPrefix(prefix).build();
    }

    /** Selects the keys with a prefix, apart from those of sessions. */
    public static List<KeySelector> withoutSessions(ByteString prefix) {
        if (!SESSIONS.startsWith(prefix)) {
            return List.of(prefix(prefix));
        }
        ByteString end = prefix.isEmpty() ? ByteString.EMPTY : KeyRange.successor(prefix);
        return List.of(span(prefix, SESSIONS), span(KeyRange.successor(SESSIONS), end));
    }

    private static KeySelector span(ByteString start, ByteString end) {
        return KeySelector.newBuilder()
                .setSpan(KeySpan.newBuilder().setStart(start).setEnd(end))
                .build();
    }
}
