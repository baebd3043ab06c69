package dev.store.server.keys.kv;

import dev.store.api.Limits;
import dev.store.raft.keyspace.request.Requests;
import java.time.Duration;

/**
 * Decides when a page of a listing, search or history ends: at its limit of entries, of bytes, or of time.
 *
 * <p>Time is limited because values are stored next to their keys. A page that returns only names may still have to read
 * a megabyte for each of them, on a thread that all callers share.
 */
final class PageBudget {
    private static final Duration TIME = Duration.ofMillis(250);

    private final long startNanos = System.nanoTime();
    private final int limit;
    private int entries;
    private long bytes;
    private boolean started;

    /** @param limit the limit of entries in the request; 0 for the largest */
    PageBudget(int limit) {
        this.limit = limit == 0 ? Limits.PAGE_ENTRIES : limit;
    }

    static void validate(int limit) {
        Requests.between("limit", limit, 0, Limits.PAGE_ENTRIES);
    }

    /** Whether the page may take one more step. The first step is always allowed, so that paging makes progress. */
    boolean allowsStep() {
        boolean first = !started;
        started = true;
        return first
                || (entries < limit
                        && bytes < Limits.DEFAULT_PAGE_BYTES
                        && System.nanoTime() - startNanos < TIME.toNanos());
    }

    /** Counts an entry that was added to the page. */
    void add(int entryBytes) {
        entries++;
        bytes += entryBytes;
    }
}
