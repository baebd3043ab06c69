package dev.store.server.compat.zookeeper;

import dev.store.raft.Caller;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why requests and connections were refused, because ZooKeeper's protocol carries no messages. Clients retry, so each
 * kind of refusal is logged at most once in ten seconds. Thread-safe.
 */
final class RefusalLog {
    private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Map<String, Long> loggedNanos = new ConcurrentHashMap<>();

    /** @param what one of a few constant texts */
    void log(String what, Caller client, @Nullable String reason) {
        long now = System.nanoTime();
        Long last = loggedNanos.get(what);
        if (last == null || now - last >= QUIET_NANOS) {
            loggedNanos.put(what, now);
            LOG.warn(
                    "ZooKeeper client: {}: from={} cause={}",
                    what,
                    client.address(),
                    String.valueOf(reason).replaceAll("\\p{C}", "?"));
        }
    }
}
