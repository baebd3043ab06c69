package dev.store.server.kernel.concurrent;

import dev.store.raft.AlignedTimer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread pools of the server layer: event loops, watch stream pumps, a timer and a background thread. */
public final class NodeThreads implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeThreads.class);

    /**
     * Half of the processors; the rest are for Raft and the apply thread. Each additional event loop splits I/O that
     * could be batched, and wakes another thread whenever a request passes from a client connection to a peer
     * connection. With two loops on two processors, a linearizable get takes several times as much CPU.
     */
    private static final int POOL_SIZE = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    private final EventLoopGroup eventLoops =
            new MultiThreadIoEventLoopGroup(POOL_SIZE, factory("store-io"), NioIoHandler.newFactory());
    private final EventLoopGroup memberLoop =
            new MultiThreadIoEventLoopGroup(1, factory("store-members"), NioIoHandler.newFactory());
    private final EventLoopGroup operatorLoop =
            new MultiThreadIoEventLoopGroup(1, factory("store-operators"), NioIoHandler.newFactory());
    private final AcceptLoop acceptLoop = new AcceptLoop(factory("store-accept"));
    private final ExecutorService watches = Executors.newFixedThreadPool(POOL_SIZE, factory("store-watch"));
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, factory("store-timer"));

    private final ExecutorService background = Executors.newSingleThreadExecutor(factory("store-background"));

    private final RetentionClock retentionClock = new RetentionClock();

    public NodeThreads() {
        timer.setRemoveOnCancelPolicy(true);
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** The event loops of the connections. Nothing may block them. */
    public EventLoopGroup eventLoops() {
        return eventLoops;
    }

    /** The event loop of the control connections between members, which no client shares. */
    public EventLoopGroup memberLoop() {
        return memberLoop;
    }

    /** The event loop of one-shot commands. On an overloaded member, one turn of the clients' loops can take seconds. */
    public EventLoopGroup operatorLoop() {
        return operatorLoop;
    }

    /** The event loop that empties the accept queue of the client port. */
    public AcceptLoop acceptLoop() {
        return acceptLoop;
    }

    /** Runs the pumps of watch and subscription streams. Each run must be short. */
    public Executor watches() {
        return watches;
    }

    /** Runs tasks that no caller waits for, one at a time. */
    public Executor background() {
        return background;
    }

    /** Schedules delayed tasks, which must not block. */
    public ScheduledExecutorService timer() {
        return timer;
    }

    public RetentionClock retentionClock() {
        return retentionClock;
    }

    /** Runs a job periodically. A failure is logged, and the job stays scheduled. */
    public void every(Duration interval, String name, Runnable job) {
        Runnable guarded = () -> {
            try {
                job.run();
            } catch (RuntimeException | Error e) {
                // Catch errors too, because the timer would silently drop the job.
                LOG.error("periodic job failed: job={}", name, e);
            }
        };
        timer.execute(guarded);
        AlignedTimer.repeat(timer, interval, guarded);
    }

    /** Stops all periodic jobs. */
    public void stopJobs() {
        timer.shutdown();
        try {
            timer.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        watches.shutdown();
        background.shutdown();
        for (EventLoopGroup loops : List.of(acceptLoop, memberLoop, operatorLoop, eventLoops)) {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
        }
    }

    private static ThreadFactory factory(String name) {
        return new DefaultThreadFactory(name, true);
    }
}
