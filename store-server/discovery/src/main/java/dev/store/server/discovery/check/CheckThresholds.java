package dev.store.server.discovery.check;

import dev.store.api.v1.Check;
import dev.store.api.v1.HealthStatus;

/**
 * Turns probe results into a check status. The status changes only after the configured number of consecutive successes
 * or failures.
 */
public final class CheckThresholds {
    private final int neededSuccesses;
    private final int neededFailures;
    private final int warningFailures;
    private HealthStatus status;
    private int successes;
    private int failures;

    public CheckThresholds(Check check, HealthStatus present) {
        neededSuccesses = Math.max(1, check.getSuccesses());
        neededFailures = Math.max(1, check.getFailures());
        warningFailures = check.getWarningFailures();
        status = present;
    }

    /** The status after one more result. */
    public HealthStatus after(HealthStatus result) {
        successes = result == HealthStatus.HEALTH_STATUS_PASSING ? successes + 1 : 0;
        failures = result == HealthStatus.HEALTH_STATUS_CRITICAL ? failures + 1 : 0;
        if (successes >= neededSuccesses
                || failures >= neededFailures
                || result == HealthStatus.HEALTH_STATUS_WARNING) {
            status = result;
        } else if (warningFailures > 0 && failures >= warningFailures) {
            status = HealthStatus.HEALTH_STATUS_WARNING;
        }
        return status;
    }
}
