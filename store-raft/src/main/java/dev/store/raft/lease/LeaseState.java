package dev.store.raft.lease;

import dev.store.raft.access.Owner;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a lease.
 *
 * @param id its id, greater than 0
 * @param namespace the namespace whose keys may be attached
 * @param ttlMs the granted TTL
 * @param grantedAtMs the leader's wall-clock time of the grant, in ms since 1970
 * @param deadlineMs the last replicated deadline, on the lease clock
 * @param epoch a version that rises with every replicated change of the lease. It is never reused, even by a later
 *     lease with the same id. An expiry names the epoch that it saw
 * @param keptAlive whether the owner has renewed the lease since the deadline was replicated. That deadline is then
 *     outdated, and a new leader gives the lease its full TTL from the start of its leadership
 * @param attachedKeys the number of attached keys
 * @param instance whether its keys are only the heartbeat or check results of service instances. It is derived from the
 *     keys, and apply does not depend on it
 * @param owner the caller that granted the lease; null if it has no owner
 */
public record LeaseState(
        long id,
        String namespace,
        long ttlMs,
        long grantedAtMs,
        long deadlineMs,
        long epoch,
        boolean keptAlive,
        int attachedKeys,
        boolean instance,
        @Nullable Owner owner) {

    /** A lease with at most this TTL counts as kept alive from its grant, so its first keepalive needs no log entry. */
    public static final long SHORT_TTL_MS = 10_000;

    public LeaseState {
        Objects.requireNonNull(namespace, "namespace");
    }

    /** Whether a new leader gives the lease its full TTL, so that a keepalive needs no log entry. */
    boolean isRestartedByElection() {
        return keptAlive || ttlMs <= SHORT_TTL_MS;
    }
}
