package dev.store.raft.consensus;

import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.Keyspace;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a member unready, and refuses its writes, until it has applied an entry of {@link FeatureLevel#MINIMUM}. The services assume
 * that level. A leader of this version writes no lower one, so the gate stays closed only under a leader that is too old or holds its level.
 * Thread-safe.
 */
final class FeatureLevelGate {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final KeyspaceHolder holder;
    private final Runnable proposeNoOp;
    private volatile boolean open;

    /** Used only by the thread that calls {@link #check}. */
    private long proposedAtNanos = System.nanoTime();

    /** @param proposeNoOp asks the leader for an entry, because a level takes effect only with one */
    FeatureLevelGate(KeyspaceHolder holder, Runnable proposeNoOp) {
        this.holder = holder;
        this.proposeNoOp = proposeNoOp;
    }

    boolean isOpen() {
        return open || holder.with(this::admits);
    }

    /** Whether the level is in effect. An empty state opens the gate without it, but an older leader may write any level then. */
    boolean hasLevel() {
        return isOpen() && open;
    }

    /** A new cluster's first write sets its level. A no-op would count as a write, and cost a late founder its id. */
    boolean admits(Keyspace state) {
        // Read first: the first entry may be applied meanwhile, and sets the level before the rest.
        boolean empty = state.revision() == 0 && state.wallTimeMs() == 0;
        if (state.featureLevel() >= FeatureLevel.MINIMUM) {
            open = true;
        }
        return open || empty;
    }

    /** Called periodically while the member keeps up with a leader. An idle cluster of 0.4.0 may not have written its level yet. */
    void check() {
        if (!isOpen() && System.nanoTime() - proposedAtNanos >= RETRY_NANOS) {
            proposedAtNanos = System.nanoTime();
            proposeNoOp.run();
        }
    }

    /** Why the gate is closed. */
    String problem() {
        return "feature level: " + holder.with(Keyspace::featureLevel) + " (expected: at least " + FeatureLevel.MINIMUM
                + "); if this lasts, upgrade all members to 0.4.0 without cluster.max-feature-level first, or stop all members and then upgrade them";
    }
}
