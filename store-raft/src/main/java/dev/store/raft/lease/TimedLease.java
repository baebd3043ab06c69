package dev.store.raft.lease;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.Comparator;

/** The leader's in-memory state for one lease. All times are monotonic, in ns since the keeper was created. */
final class TimedLease {
    /** Orders leases by the time of their next check. */
    static final Comparator<TimedLease> BY_TURN =
            Comparator.<TimedLease>comparingLong(lease -> lease.turnNanos).thenComparingLong(lease -> lease.state.id());

    private static final long NO_EPOCH = -1;

    final ExpiryRule.Timer timer;

    private LeaseState state;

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

    TimedLease(LeaseState state, ExpiryRule.Timer timer) {
        this.state = state;
        this.timer = timer;
    }

    LeaseState state() {
        return state;
    }

    /** Updates the lease from its replicated state. */
    void changed(LeaseState newState) {
        if (newState.epoch() != state.epoch()) {
            // A command that was proposed for the older epoch no longer has any effect.
            proposed = false;
        }
        state = newState;
    }

    /** Whether a keepalive may be acknowledged only after a {@code RenewLeases} was applied. */
    boolean needsRenewal() {
        return !state.isRestartedByElection() || contestedEpoch == state.epoch();
    }

    void beginRenewal(long untilNanos) {
        renewals++;
        heldUntilNanos = Math.max(heldUntilNanos, untilNanos);
    }

    void endRenewal() {
        renewals = Math.max(0, renewals - 1);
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
    long checkpointNanos(long deadlineNanos) {
        boolean wanted = state.keptAlive() && state.ttlMs() > LeaseState.SHORT_TTL_MS;
        long ttlNanos = MILLISECONDS.toNanos(state.ttlMs());
        // Some owners, such as Spring Cloud Consul, renew after two thirds of the TTL. With a checkpoint they would not
        // get a full TTL from the next leader.
        return wanted ? deadlineNanos - ttlNanos / 4 : Long.MAX_VALUE;
    }
}
