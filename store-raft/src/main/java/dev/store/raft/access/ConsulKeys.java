package dev.store.raft.access;

import com.google.protobuf.ByteString;

/**
 * The keys that the Consul adapter reserves, as far as access control treats them specially.
 *
 * <p>The flags and the lock state of a key {@code K} are stored in its <em>companion keys</em>, which begin with {@code K\0consul/}.
 * A permission on {@code K} applies to them. Each session has one key under {@link #SESSIONS}, attached to the session's lease.
 */
public final class ConsulKeys {
    /** The name of the adapter, as the interface of its callers. */
    public static final String INTERFACE = "consul";

    /** The prefix of the keys that describe sessions. */
    public static final ByteString SESSIONS = ByteString.copyFromUtf8(".consul/session/");

    /** What follows a key in the names of its companion keys. */
    public static final ByteString MARK = ByteString.copyFromUtf8("\0consul/");

    /** The adapter's limit of operations in one transaction. One operation of Consul writes and compares up to four keys. */
    public static final int TXN_OPERATIONS = 4_096;

    private ConsulKeys() {}

    /**
     * The names that a caller must be able to read to see a key in a listing or an event. Every team that uses sessions
     * has a grant on the keys of all sessions, so that grant alone does not list them.
     */
    public static NameRange neededToList(ByteString key) {
        return key.startsWith(SESSIONS) ? NameRange.ALL : NameRange.of(key);
    }

    /**
     * Returns the names whose permissions apply to a range: the key itself if the range holds only that key's companion
     * keys.
     */
    public static NameRange governing(NameRange names) {
        ByteString from = names.from();
        for (int at = from.size() - MARK.size(); at > 0; at--) {
            if (from.byteAt(at) == 0 && from.substring(at).startsWith(MARK)) {
                boolean inside =
                        NameRange.prefix(from.substring(0, at + MARK.size())).contains(names);
                return inside ? NameRange.of(from.substring(0, at)) : names;
            }
        }
        return names;
    }
}
