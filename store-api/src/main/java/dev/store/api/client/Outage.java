package dev.store.api.client;

import dev.store.api.Internal;
import dev.store.api.error.ErrorCode;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Internal: detects that all members are unreachable, and makes the client wait for the first one that takes a connection again.
 * Thread-safe.
 *
 * <p>A cluster that has restarted is busy with the reconnects of all its clients. A client that left a slow member would add a
 * connection to an equally slow one. A client cannot tell a busy member from a hung one, so each caller limits the wait with a
 * maximum, which counts from the start of the wait. Only another outage starts another wait.
 *
 * @param <M> the type that identifies a member
 */
@Internal
public final class Outage<M> {
    /** The limit of every wait, and the only one for watches and subscriptions. */
    public static final long LONGEST_WAIT_NANOS = Duration.ofSeconds(20).toNanos();

    /** The longest backoff of heartbeats. The client may notice this late that the cluster is back. */
    private static final long NOTICE_NANOS = Duration.ofSeconds(1).toNanos();

    private record Wait<M>(M member, long sinceNanos) {}

    /** The members that were unreachable since the last attempt that had another result. */
    private final Set<M> unreachable = ConcurrentHashMap.newKeySet();

    /** Changes only under this object's lock. */
    private volatile @Nullable Wait<M> current;

    /** The maximum wait of heartbeats. The new leader has restarted the TTL, and its last third is left for the other members. */
    public static long heartbeatWaitNanos(Duration ttl) {
        return ttl.toNanos() / 3 * 2 - NOTICE_NANOS;
    }

    /** Records that the client is about to call a member. The wait starts if all members were unreachable. */
    public synchronized boolean startsWait(M member, Collection<M> all, long nowNanos) {
        if (!unreachable.containsAll(all)) {
            return false;
        }
        unreachable.remove(member);
        current = new Wait<>(member, nowNanos);
        return true;
    }

    /** How much longer a caller waits for this member; 0 if the client does not wait for it. */
    public long remainingNanos(M member, long maxWaitNanos, long nowNanos) {
        Wait<M> wait = current;
        return wait == null || !wait.member.equals(member)
                ? 0
                : Math.max(0, Math.min(maxWaitNanos, LONGEST_WAIT_NANOS) - (nowNanos - wait.sinceNanos));
    }

    /** Records a response. The wait continues, because a member serves subscriptions before it has a leader. */
    public void succeeded() {
        if (!unreachable.isEmpty()) {
            unreachable.clear();
        }
    }

    /** Records a failure of a member. It ends the wait for that member, unless the member is still starting. */
    public synchronized void failed(M member, ErrorCode code) {
        if (code == ErrorCode.UNREACHABLE) {
            unreachable.add(member);
        } else {
            unreachable.clear();
        }
        boolean starting =
                code == ErrorCode.NO_LEADER || code == ErrorCode.NOT_READY || code == ErrorCode.REVISION_NOT_REACHED;
        Wait<M> wait = current;
        if (wait != null && wait.member.equals(member) && !starting) {
            current = null;
        }
    }
}
