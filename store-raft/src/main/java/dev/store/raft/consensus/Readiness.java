package dev.store.raft.consensus;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a member keeps up with its leader, so that load balancers may send it requests.
 *
 * <p>Under load, some committed entries are always still unapplied. So the test is whether the member soon applies what
 * was committed earlier. After a start, a member knows only an old commit index. It cannot tell how far behind it is
 * until it has applied an entry of the current term, and every leader begins its term with such an entry.
 *
 * <p>Not thread-safe.
 */
final class Readiness {
    /** How long applying a committed entry may take. It is longer than a GC pause or a stall on a full disk queue. */
    private static final long BEHIND_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

    private boolean keepsUp;
    private long mark = Long.MAX_VALUE;
    private long markedAt;

    /**
     * Updates the readiness with a new sample.
     *
     * @param seen the member's current progress
     * @param nanos {@link System#nanoTime()}
     * @return whether the member is ready
     */
    boolean update(Sample seen, long nanos) {
        if (mark == Long.MAX_VALUE) {
            mark(seen, nanos);
        } else if (seen.applied >= mark) {
            keepsUp = true;
            mark(seen, nanos);
        } else if (nanos - markedAt > BEHIND_AFTER_NANOS) {
            keepsUp = false;
        }
        return seen.leaderKnown && seen.appliedTerm >= seen.term && keepsUp;
    }

    private void mark(Sample seen, long nanos) {
        mark = seen.committed;
        markedAt = nanos;
    }

    /**
     * A sample of a member's progress.
     *
     * @param leaderKnown whether the member is the leader or follows one
     * @param term its current term
     * @param appliedTerm the term of the last entry that it has applied
     * @param applied the index of that entry
     * @param committed the commit index that it knows
     */
    record Sample(boolean leaderKnown, long term, long appliedTerm, long applied, long committed) {}
}
