package dev.store.server.keys.access;

import dev.store.api.error.StoreException;
import dev.store.raft.Caller;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.collections.BoundedMap;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the requests that this member denied, or would deny if access control were enforced. The latter are logged
 * once a minute for each caller and method, so that an operator can find missing permissions before enforcing.
 */
final class DenialCounter implements Authorizer.DenialListener {
    private static final Logger LOG = LoggerFactory.getLogger(DenialCounter.class);
    private static final long PAUSE_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int MAX_LOG_KEYS = 1_000;

    private final LongAdder count = new LongAdder();
    private final LongSupplier nanos;

    /** When each caller and method was last logged. Guarded by itself. */
    private final Map<LogKey, Long> lastLoggedNanos = BoundedMap.fifo(MAX_LOG_KEYS);

    private record LogKey(String principal, String method) {}

    DenialCounter(LongSupplier nanos) {
        this.nanos = nanos;
    }

    @Override
    public void denied(Caller caller, String method, StoreException reason, boolean enforced) {
        count.increment();
        if (!enforced && shouldLog(new LogKey(PermissionQueries.name(caller), method))) {
            LOG.warn(
                    "request would be denied if access control were enforced: method={} address={} reason={}",
                    method,
                    caller.address(),
                    reason.getMessage());
        }
    }

    private boolean shouldLog(LogKey what) {
        long now = nanos.getAsLong();
        synchronized (lastLoggedNanos) {
            Long before = lastLoggedNanos.get(what);
            if (before != null && now - before < PAUSE_NANOS) {
                return false;
            }
            lastLoggedNanos.remove(what);
            lastLoggedNanos.put(what, now);
            return true;
        }
    }

    long count() {
        return count.sum();
    }
}
