package dev.store.raft.lease;

import dev.store.raft.v1.ClientLoad;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Whether a leader extends leases because of Store's own trouble.
 *
 * @param cause the reason, for operators; null if no trouble extends a lease now
 * @param total how long this process has extended leases
 */
public record ExpiryPause(@Nullable String cause, Duration total) {
    /** The state of a member that has never paused expiry. */
    public static final ExpiryPause NONE = new ExpiryPause(null, Duration.ZERO);

    /** The cause for a set of troubled members; null if there is none. */
    static @Nullable String describe(Map<String, ClientLoad> trouble, boolean backlogCounts) {
        String backlog = null;
        for (Map.Entry<String, ClientLoad> member : trouble.entrySet()) {
            if (member.getValue() == ClientLoad.CLIENT_LOAD_DELAYED) {
                return "member \"" + member.getKey() + "\" delays heartbeats";
            }
            backlog = "member \"" + member.getKey() + "\" has a backlog of reconnecting clients";
        }
        return backlogCounts ? backlog : null;
    }
}
