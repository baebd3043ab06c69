package dev.store.server.service.access;

import dev.store.api.error.StoreException;
import dev.store.raft.Caller;
import dev.store.server.core.auth.Authorizer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the requests that this member denied, or would deny if access control were enforced. The latter are logged
 * once a minute for each caller and method, so that an operator can find missing permissions before enforcing.
 */
final class Refusals implements Authorizer.DenialListener {
    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);
    private static final long PAUSE_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int MOST = 1_000;

    private final LongAdder count = new LongAdder();
    private final LongSupplier nanos;

    /** When each caller and method was last logged. Guarded by itself. */
    private final Map<Told, Long> told = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Told, Long> eldest) {
            return size() > MOST;
        }
    };

    private record Told(String principal, String method) {}

    Refusals(LongSupplier nanos) {
        this.nanos = nanos;
    }

    @Override
    public void denied(Caller caller, String method, StoreException reason, boolean enforced) {
        count.increment();
        if (!enforced && isNews(new Told(Who.name(caller), method))) {
            LOG.warn(
                    "request would be denied if access control were enforced: method={} address={} reason={}",
                    method,
                    caller.address(),
                    reason.getMessage());
        }
    }

    private boolean isNews(Told what) {
        long now = nanos.getAsLong();
        synchronized (told) {
            Long before = told.get(what);
            if (before != null && now - before < PAUSE_NANOS) {
                return false;
            }
            told.remove(what);
            told.put(what, now);
            return true;
        }
    }

    long count() {
        return count.sum();
    }
}
