package dev.store.server.zookeeper;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why requests and connections were refused, because ZooKeeper's protocol carries no messages. Clients retry, so each
 * kind of refusal is logged once in ten seconds for each caller and address. Thread-safe.
 */
final class RefusalLog {
    private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int LINES_PER_WINDOW = 50;

    @GuardedBy("this")
    private final Set<List<String>> logged = new HashSet<>();

    @GuardedBy("this")
    private long windowNanos = System.nanoTime();

    /** @param what one of a few constant texts */
    void log(String what, Caller client, @Nullable String reason) {
        String principal = client.principal().isEmpty() ? AccessTable.ANONYMOUS : client.principal();
        // The refusals of a job have no address, and differ in their reasons.
        boolean job = client.address().isEmpty();
        if (isFirst(List.of(what, principal, job ? String.valueOf(reason) : client.address()))) {
            String details = (job ? "" : "from=" + client.address() + " caller=" + principal + " ") + "cause=" + reason;
            LOG.warn("ZooKeeper client: {}: {}", what, details.replaceAll("\\p{C}", "?"));
        }
    }

    private synchronized boolean isFirst(List<String> key) {
        long now = System.nanoTime();
        if (now - windowNanos >= WINDOW_NANOS) {
            windowNanos = now;
            logged.clear();
        }
        return logged.size() < LINES_PER_WINDOW && logged.add(key);
    }
}
