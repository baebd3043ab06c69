package dev.store.raft.lease;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Whether a leader holds back the expiry of leases.
 *
 * @param cause the reason, for operators; null if leases expire on time
 * @param total how long this process has stopped the clock of all leases
 */
public record ExpiryPause(@Nullable String cause, Duration total) {
    /** The state of a member that has never paused expiry. */
    public static final ExpiryPause NONE = new ExpiryPause(null, Duration.ZERO);
}
