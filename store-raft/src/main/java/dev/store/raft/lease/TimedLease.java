package dev.store.raft.lease;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** The leader's in-memory state for one lease. All times are monotonic, in ns since the keeper was created. */
final class TimedLease {
    /** Orders leases by the time of their next check. */
    static final Comparator<TimedLease> BY_TURN =
            Comparator.<TimedLease>comparingLong(lease -> lease.turnNanos).thenComparingLong(lease -> lease.state.id());

    private static final long NO_EPOCH = -1;
    private static final long LONGEST_GRACE_MS = 60_000;

    private LeaseState state;
    private long deadlineNanos;
    private long renewedNanos;

    // The keepalives between their first and their last step. One that never finishes stops counting after a timeout.
    private int renewals;
    private long heldUntilNanos;

    // A command that names this epoch may be in the log, or may still get there. While the lease has this epoch, only
    // the order of the log can decide whether it survives.
    private long contestedEpoch = NO_EPOCH;
    private long proposedNanos;
    private boolean proposed;

    // Changed only while the lease is not in the ordered set.
    long turnNanos;

    /** The first failover since the last keepalive, or else the last one before it; null if the lease has seen none. */
    private @Nullable LateOwners failover;

    private boolean unheardSinceFailover;

    /** Whether this leader has had a keepalive. Unlike {@link #keptAlive}, it outlasts a checkpoint. */
    private boolean heard;

    TimedLease(LeaseState state, long deadlineNanos, long nowNanos) {
        this.state = state;
        this.deadlineNanos = deadlineNanos;
        this.renewedNanos = nowNanos;
    }

    LeaseState state() {
        return state;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    /**
     * Updates the lease from its replicated state.
     *
     * @param writtenNanos the replicated deadline on the local clock. It is never later than the real deadline, and is
     *     later than the in-memory one if one log entry revoked the lease and granted it again
     */
    void changed(LeaseState newState, long writtenNanos) {
        if (newState.epoch() != state.epoch()) {
            // A command that was proposed for the older epoch no longer has any effect.
            proposed = false;
        }
        state = newState;
        deadlineNanos = Math.max(deadlineNanos, writtenNanos);
    }

    /** Whether a new leader would give the lease its full TTL, so that a keepalive needs no log entry. */
    boolean keptAlive() {
        return isKeptAlive(state);
    }

    static boolean isKeptAlive(LeaseState state) {
        return state.keptAlive() || state.ttlMs() <= LeaseState.SHORT_TTL_MS;
    }

    /** Whether a keepalive may be acknowledged only after a {@code RenewLeases} was applied. */
    boolean needsRenewal() {
        return !keptAlive() || contestedEpoch == state.epoch();
    }

    void beginRenewal(long untilNanos) {
        renewals++;
        heldUntilNanos = Math.max(heldUntilNanos, untilNanos);
    }

    void endRenewal() {
        renewals = Math.max(0, renewals - 1);
    }

    void renewedAt(long nanos) {

        deadlineNanos = Math.max(deadlineNanos, nanos + MILLISECONDS.toNanos(state.ttlMs()));
        renewedNanos = Math.max(renewedNanos, nanos);
    }

    void noteFailover(LateOwners owners) {
        failover = owners;
        unheardSinceFailover = true;
    }

    void noteKeepalive(long realNanos) {
        heard = true;
        if (failover != null && unheardSinceFailover) {
            failover.returned(state, realNanos);
            unheardSinceFailover = false;
        }
    }

    /** Whether the owners in its namespace are still returning from a failover, so that the lease must not expire. */
    boolean isAwaited(long realNanos) {
        return failover != null && failover.areAwaited(state.namespace(), realNanos);
    }

    /** Gives an owner that sends keepalives time to find another member, but only once for each keepalive. */
    void awaitOwner(LateOwners owners, long nowNanos) {
        if (unheardSinceFailover) {
            return;
        }
        noteFailover(owners);
        // It takes seconds to notice the loss, so the missing keepalive may have caused a checkpoint already.
        if (heard || keptAlive()) {
            long graceMs = Math.min(state.ttlMs(), LONGEST_GRACE_MS);
            deadlineNanos = Math.max(deadlineNanos, nowNanos + MILLISECONDS.toNanos(graceMs));
        }
    }

    /** Whether a keepalive is in flight, so that no expiry or checkpoint may be proposed. */
    boolean isHeld(long nowNanos) {
        if (renewals > 0 && nowNanos >= heldUntilNanos) {
            renewals = 0;
        }
        return renewals > 0;
    }

    void proposed(long nowNanos) {
        proposed = true;
        proposedNanos = nowNanos;
        contestedEpoch = state.epoch();
    }

    void proposalFailed() {
        proposed = false;
    }

    boolean isProposed() {
        return proposed;
    }

    long proposedNanos() {
        return proposedNanos;
    }

    /** When to checkpoint the deadline if the owner does not renew; never for a lease that needs no checkpoint. */
    long checkpointNanos() {
        boolean wanted = state.keptAlive() && state.ttlMs() > LeaseState.SHORT_TTL_MS;
        long ttlNanos = MILLISECONDS.toNanos(state.ttlMs());
        // Some owners, such as Spring Cloud Consul, renew after two thirds of the TTL. With a checkpoint they would not
        // get a full TTL from the next leader.
        return wanted ? renewedNanos + ttlNanos / 4 * 3 : Long.MAX_VALUE;
    }
}
