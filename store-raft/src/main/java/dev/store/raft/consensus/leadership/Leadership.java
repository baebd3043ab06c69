package dev.store.raft.consensus.leadership;

import org.jspecify.annotations.Nullable;

/**
 * Tracks whether this member is the leader, meaning that it was elected and has applied all entries of earlier terms.
 * Ratis reports the gain and the loss of leadership on different threads. A loss may therefore be reported before the
 * corresponding gain. {@code PeriodicWork} detects that case by checking whether this member still leads the recorded
 * term.
 */
public final class Leadership {
    /** A term in which this member is the leader. */
    public record Term(long number) {}

    /** Receives the gains and losses of leadership in order, one at a time. It must not block. */
    public interface Listener {
        void gained(long term);

        void lost();
    }

    private final Listener listener;
    private volatile @Nullable Term current;

    public Leadership(Listener listener) {
        this.listener = listener;
    }

    /** The current term if this member is its leader; otherwise null. */
    @Nullable
    public Term current() {
        return current;
    }

    public boolean leading() {
        return current != null;
    }

    public synchronized void gain(long term) {
        if (current != null) {
            lose();
        }
        listener.gained(term);
        current = new Term(term);
    }

    public synchronized void lose() {
        if (current != null) {
            current = null;
            listener.lost();
        }
    }
}
