package dev.store.server.zookeeper;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the memory of partial frames, queued requests and unsent output over all connections. When it is used up, the
 * connection that holds most is closed, so that a client which does not read cannot harm the others. Thread-safe.
 */
final class ConnectionMemory {
    /** Every connection may hold this much without counting, so that ordinary requests share no lock. */
    private static final int FREE_BYTES = 8 << 10;

    private final long maxBytes;

    /** The accounts that hold more than the free amount, and by how much. */
    @GuardedBy("this")
    private final Map<Account, Long> excess = new HashMap<>();

    @GuardedBy("this")
    private long heldBytes;

    ConnectionMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** @param evict closes the connection; any thread may run it, and it must only hand that work over */
    Account open(Runnable evict) {
        return new Account(evict);
    }

    /** The memory of one connection. */
    final class Account {
        private final Runnable evict;
        private final AtomicLong bytes = new AtomicLong();
        private volatile boolean closed;

        private Account(Runnable evict) {
            this.evict = evict;
        }

        /** Adds or, with a negative number, releases memory. */
        void add(long more) {
            long after = bytes.addAndGet(more);
            if (Math.max(after, after - more) > FREE_BYTES) {
                update(this);
            }
        }

        boolean isClosed() {
            return closed;
        }

        void close() {
            closed = true;
            update(this);
        }
    }

    private synchronized void update(Account account) {
        long now = account.closed ? 0 : Math.max(0, account.bytes.get() - FREE_BYTES);
        Long before = now == 0 ? excess.remove(account) : excess.put(account, now);
        heldBytes += now - (before == null ? 0 : before);
        if (heldBytes > maxBytes) {
            Account largest = Collections.max(excess.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            largest.evict.run();
            largest.close();
        }
    }
}
