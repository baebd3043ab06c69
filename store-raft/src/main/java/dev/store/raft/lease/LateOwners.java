package dev.store.raft.lease;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Detects that the lease owners of a namespace are still finding their way back after a leader change or the loss of a member.
 * No member sees a client that is in its backoff, or that waits for a member of an older version. But while some owners return late,
 * others are likely to follow, and those that have returned may lose their busy member again. So no lease from before the failover expires.
 *
 * <p>The evidence and its effect stay within one namespace, and end {@link #LONGEST_WAIT} after that failover. All times are real.
 * Guarded by the keeper.
 */
final class LateOwners {
    /** The TLS handshakes of 10,000 clients can take two minutes on members that are short of CPU time. */
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(5);

    /** Longer than the longest backoff of the Java client. */
    private static final long QUIET_NANOS = Duration.ofSeconds(10).toNanos();

    private final long failoverNanos;

    /** The end of the wait, for each namespace that had a fleet at the failover. */
    private final Map<String, Long> awaitedUntilNanos = new HashMap<>();

    LateOwners(Collection<LeaseState> inherited, long nowNanos) {
        failoverNanos = nowNanos;
        inherited.stream()
                .collect(Collectors.groupingBy(LeaseState::namespace, Collectors.counting()))
                .forEach((namespace, leases) -> {
                    if (leases >= LeaseKeeper.FLEET_LEASES) {
                        awaitedUntilNanos.put(namespace, nowNanos);
                    }
                });
    }

    /** Records the first keepalive of a lease since the failover. It is late after half of the TTL. */
    void returned(LeaseState lease, long nowNanos) {
        if (nowNanos - failoverNanos > TimeUnit.MILLISECONDS.toNanos(lease.ttlMs()) / 2) {
            awaitedUntilNanos.replace(
                    lease.namespace(), Math.min(nowNanos + QUIET_NANOS, failoverNanos + LONGEST_WAIT.toNanos()));
        }
    }

    boolean areAwaited(String namespace, long nowNanos) {
        return nowNanos < awaitedUntilNanos.getOrDefault(namespace, Long.MIN_VALUE);
    }
}
