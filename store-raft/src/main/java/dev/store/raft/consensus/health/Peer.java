package dev.store.raft.consensus.health;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.raft.v1.HealthReport;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * This member's contact with one other member. Silence is counted in health checks instead of time, so that a pause of
 * this process is not held against the other member.
 */
final class Peer {

    /** After this many checks without a response or a report, the last one no longer counts. */
    private static final int EXPIRY_CHECKS = 3;

    /** A ring of the last round trips, whose newest element is at {@link #last}. */
    @GuardedBy("this")
    private final long[] roundTripNanos = new long[5];

    @GuardedBy("this")
    private int last;

    @GuardedBy("this")
    private @Nullable HealthReport report;

    @GuardedBy("this")
    private long checksWithoutReport;

    @GuardedBy("this")
    private long checksWithoutResponse = EXPIRY_CHECKS;

    /** The consecutive checks at which the peer was known to run, but did not respond to calls. */
    @GuardedBy("this")
    private long oneWayChecks;

    /** Counts a health check, at which the peer may be known to respond on its Raft port. */
    synchronized void checked(boolean replicates) {
        checksWithoutResponse++;
        if (++checksWithoutReport >= EXPIRY_CHECKS) {
            report = null;
        }
        oneWayChecks = (replicates || report != null) && !responds() ? oneWayChecks + 1 : 0;
    }

    /** Records a report that came with the peer's call or with its response. */
    synchronized void reported(HealthReport latest) {
        report = latest;
        checksWithoutReport = 0;
    }

    synchronized void responded(long nanos) {
        checksWithoutResponse = 0;
        oneWayChecks = 0;
        last = (last + 1) % roundTripNanos.length;
        roundTripNanos[last] = nanos;
    }

    synchronized Optional<HealthReport> report() {
        return Optional.ofNullable(report);
    }

    synchronized boolean responds() {
        return checksWithoutResponse < EXPIRY_CHECKS;
    }

    synchronized long oneWayChecks() {
        return oneWayChecks;
    }

    synchronized Duration lastRoundTrip() {
        return Duration.ofNanos(roundTripNanos[last]);
    }

    /** The shortest of the last five round trips, which a single pause does not affect. */
    synchronized long shortestRoundTripMillis() {
        return Arrays.stream(roundTripNanos).min().orElseThrow() / 1_000_000;
    }
}
