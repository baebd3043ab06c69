package dev.store.raft.consensus.ratis.transport;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.FastThreadLocalThread;

/**
 * Runs the callback for a peer's response on the event loop that read it. Each callback does little, and waking another
 * thread would cost more.
 *
 * <p>A callback that is submitted from any other thread runs in a pool. In Ratis 3.3.1, a log appender (the leader's
 * replication loop for one follower) does not expect a failure callback from within its own call, which happens when a
 * peer is known to be down ({@code GrpcLogAppender.resetClient} does not find the stream that is still being created).
 * It would wait for that stream forever.
 */
final class ResponseExecutor implements Executor {
    private final ExecutorService others;

    /**
     * @param others runs the callbacks that must not run inline
     */
    ResponseExecutor(ExecutorService others) {
        this.others = others;
    }

    @Override
    public void execute(Runnable task) {
        if (Thread.currentThread() instanceof FastThreadLocalThread) {
            task.run();
        } else {
            others.execute(task);
        }
    }
}
