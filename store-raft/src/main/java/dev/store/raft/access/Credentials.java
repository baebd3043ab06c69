package dev.store.raft.access;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** All stored credentials by id. Only the apply thread adds and removes them; any thread may read. */
public final class Credentials {
    /** The resolution of the last-used time. It is coarse so that concurrent calls rarely write the time. */
    private static final long USE_RESOLUTION_MS = 10;

    private final ConcurrentSkipListMap<Long, Entry> all = new ConcurrentSkipListMap<>();

    private volatile long removals;

    private record Entry(Credential credential, AtomicLong lastUsedMs) {}

    Credentials() {}

    /** Adds a credential. */
    public void add(Credential credential) {
        all.put(credential.id(), new Entry(credential, new AtomicLong()));
    }

    /** Removes a credential. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the apply thread writes it
    public void remove(long id) {
        all.remove(id);
        removals++;
    }

    /** Changes with every removal. */
    public long removals() {
        return removals;
    }

    /** The credential whose secret has this SHA-256; null if there is none. */
    public @Nullable Credential find(ByteString hash) {
        Credential found = get(Credential.id(hash));
        return found != null && found.hash().equals(hash) ? found : null;
    }

    /** The credential with an id; null if there is none. */
    public @Nullable Credential get(long id) {
        Entry found = all.get(id);
        return found == null ? null : found.credential;
    }

    /**
     * Whether a principal may still use a credential at the given time. Also records the use, for {@link #lastUsedMs}.
     */
    public boolean isValid(long id, String principal, long nowMs) {
        Entry found = all.get(id);
        if (found == null || !found.credential.principal().equals(principal) || found.credential.isExpired(nowMs)) {
            return false;
        }
        if (nowMs - found.lastUsedMs.get() >= USE_RESOLUTION_MS) {
            found.lastUsedMs.set(nowMs);
        }
        return true;
    }

    /**
     * When this member last saw a credential in a call or in the log, in ms since 1970; 0 if not since it started. Members differ in
     * this, so apply must never read it.
     */
    public long lastUsedMs(long id) {
        Entry found = all.get(id);
        return found == null ? 0 : found.lastUsedMs.get();
    }

    /** The credentials whose {@link #lastUsedMs} is not before a time. Apply must never call this. */
    public List<Credential> usedSince(long sinceMs) {
        return all.values().stream()
                .filter(entry -> entry.lastUsedMs.get() >= sinceMs)
                .map(Entry::credential)
                .toList();
    }

    /** The number of credentials. */
    public int size() {
        return all.size();
    }
}
