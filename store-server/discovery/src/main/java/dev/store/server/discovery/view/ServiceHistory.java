package dev.store.server.discovery.view;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.v1.KnownService;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The most recently replaced versions of services, so that a watcher that resumes from one gets only the difference.
 * Every member applies the same revisions, and so passes through the version that the watcher got from another member.
 * Thread-safe.
 */
public final class ServiceHistory {
    private static final int VERSION_BYTES = 350;

    private record Key(String namespace, String service, long revision) {}

    /** @param bytes the memory that the version does not share with its successor */
    private record Kept(ServiceVersion version, long bytes) {}

    private final long maxBytes;

    /** Oldest first. */
    @GuardedBy("this")
    private final Map<Key, Kept> versions = new LinkedHashMap<>();

    @GuardedBy("this")
    private long heldBytes;

    ServiceHistory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Keeps a version that another one replaces, or whose service was deleted.
     *
     * @param instanceBytes the memory of those instances that its successor does not have
     */
    void add(String namespace, ServiceVersion replaced, long instanceBytes) {
        long bytes = VERSION_BYTES + 4L * replaced.instances().size() + instanceBytes;
        keep(new Key(namespace, replaced.summary().getService(), replaced.revision()), new Kept(replaced, bytes));
    }

    private synchronized void keep(Key key, Kept kept) {
        Kept same = versions.put(key, kept);
        heldBytes += kept.bytes() - (same == null ? 0 : same.bytes());
        for (Iterator<Kept> oldest = versions.values().iterator(); heldBytes > maxBytes; oldest.remove()) {
            heldBytes -= oldest.next().bytes();
        }
    }

    /** Drops all versions, because they share nothing with those of a reloaded view. */
    synchronized void clear() {
        versions.clear();
        heldBytes = 0;
    }

    /** The version that a watcher has of a service; null if this member no longer has it. */
    public @Nullable ServiceVersion find(String namespace, KnownService known, ServiceVersion current) {
        if (current.checksum() == known.getChecksum()) {
            return current.revision() == known.getRevision() ? current : current.at(known.getRevision());
        }
        Kept kept;
        synchronized (this) {
            kept = versions.get(new Key(namespace, known.getService(), known.getRevision()));
        }
        return kept != null && kept.version().checksum() == known.getChecksum() ? kept.version() : null;
    }
}
