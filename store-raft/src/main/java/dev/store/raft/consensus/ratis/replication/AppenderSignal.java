package dev.store.raft.consensus.ratis.replication;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.util.AwaitForSignal;

/**
 * A signal that wakes a log appender, which is the leader's replication loop for one follower. The signal stays set if
 * the appender is not waiting yet.
 *
 * <p>Ratis 3.3.1 has a lost wakeup: it misses a signal that comes between an appender's check of the log and its wait
 * ({@code AwaitForSignal.signal} sets a flag that the next wait no longer sees). A new entry then waits for the next
 * signal or heartbeat.
 */
final class AppenderSignal extends AwaitForSignal {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private boolean set;

    AppenderSignal(String name) {
        super(name);
    }

    @Override
    public void signal() {
        lock.lock();
        try {
            if (!set) {
                set = true;
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void await() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (!set) {
                changed.await();
            }
            set = false;
        } finally {
            lock.unlock();
        }
    }

    /** Waits for a signal or the timeout. A signal that came before this call counts. */
    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long left = unit.toNanos(time);
            while (!set && left > 0) {
                left = changed.awaitNanos(left);
            }
            boolean signalled = set;
            // The appender now checks everything, so the signal can be cleared.
            set = false;
            return signalled;
        } finally {
            lock.unlock();
        }
    }
}
