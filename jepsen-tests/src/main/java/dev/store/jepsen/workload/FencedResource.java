package dev.store.jepsen.workload;

/**
 * An external resource that a lock protects. It rejects any fencing token that is lower than the highest it has seen.
 */
final class FencedResource {
    private long greatest;
    private long count;

    /** Returns the count, or -1 if the token is stale. */
    synchronized long read(long token) {
        return admits(token) ? count : -1;
    }

    /** Sets the count. Returns false if the token is stale. */
    synchronized boolean write(long token, long next) {
        if (!admits(token)) {
            return false;
        }
        count = next;
        return true;
    }

    private boolean admits(long token) {
        if (token < greatest) {
            return false;
        }
        greatest = token;
        return true;
    }
}
