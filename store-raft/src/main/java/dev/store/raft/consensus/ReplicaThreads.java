package dev.store.raft.consensus;

import dev.store.raft.NamedThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that a replica runs in addition to those of Ratis. Tasks are assigned to threads by the kind of operation
 * that may block them.
 */
final class ReplicaThreads {
    private final ScheduledExecutorService timer;
    private final ScheduledExecutorService background;
    private final ScheduledExecutorService leaderMonitor;
    private final ExecutorService replies;

    /**
     * @param member the member's name, for the thread names
     */
    ReplicaThreads(String member) {
        this.timer = scheduler("timer-" + member);
        this.background = scheduler("background-" + member);
        this.leaderMonitor = scheduler("leader-watch-" + member);
        this.replies = replies("replies-" + member);
    }

    /** Runs time-critical tasks, which must not block. */
    ScheduledExecutorService timer() {
        return timer;
    }

    /** Runs tasks that may block on disk I/O. */
    ScheduledExecutorService background() {
        return background;
    }

    /** Runs the leader failure detector, which may block while it connects. */
    ScheduledExecutorService leaderMonitor() {
        return leaderMonitor;
    }

    /** Completes the futures of waiting callers. */
    Executor replies() {
        return replies;
    }

    void stopPeriodicWork() {
        timer.shutdownNow();
        background.shutdownNow();
        leaderMonitor.shutdownNow();
    }

    void stopReplies() {
        replies.shutdown();
    }

    private static ScheduledThreadPoolExecutor scheduler(String name) {
        ScheduledThreadPoolExecutor executor =
                new ScheduledThreadPoolExecutor(1, new NamedThreads(name), (task, ended) -> {});
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return executor;
    }

    /** Creates the reply pool. After shutdown, a task runs on the thread that submits it. */
    private static ExecutorService replies(String name) {
        return new ThreadPoolExecutor(
                2,
                2,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new NamedThreads(name),
                (task, executor) -> task.run());
    }
}
