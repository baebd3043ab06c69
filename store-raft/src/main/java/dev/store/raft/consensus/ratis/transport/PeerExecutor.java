package dev.store.raft.consensus.ratis.transport;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Runs a leader's AppendEntries requests on the event loop that read them, while this member follows a leader.
 * Accepting an entry then only queues it for the log writer thread, which costs less than waking another thread.
 *
 * <p>At all other times the requests run in a pool. A request may then have to abort this member's own election and
 * wait for it, which can depend on responses that the same event loop must read.
 */
public final class PeerExecutor implements Executor, AutoCloseable {
    private final ExecutorService others;
    private volatile BooleanSupplier follows = () -> false;

    public PeerExecutor(ThreadFactory threads) {
        this.others = new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), threads, (task, pool) -> {});
    }

    /** Sets the test for whether this member follows a leader. */
    public void inlineWhile(BooleanSupplier following) {
        this.follows = following;
    }

    /** Whether a request of the leader may be handled on the thread that has read it. */
    boolean isInline() {
        return follows.getAsBoolean();
    }

    @Override
    public void execute(Runnable task) {
        if (isInline()) {
            task.run();
        } else {
            others.execute(task);
        }
    }

    @Override
    public void close() {
        others.shutdown();
    }
}
