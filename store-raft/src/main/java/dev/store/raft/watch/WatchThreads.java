package dev.store.raft.watch;

import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The executors and the clock that the hub runs on. A test can control every interleaving by passing its own queues and
 * clock.
 *
 * @param dispatcher runs the dispatcher's tasks, which never overlap and never block
 * @param catchUp runs reads of the history and of snapshots, which block on the storage; a few threads, in FIFO order
 * @param timer schedules progress notifications and retries
 * @param nanoClock monotonic time in ns
 */
public record WatchThreads(Executor dispatcher, Executor catchUp, WatchTimer timer, LongSupplier nanoClock) {
    public WatchThreads {
        Objects.requireNonNull(dispatcher, "dispatcher");
        Objects.requireNonNull(catchUp, "catchUp");
        Objects.requireNonNull(timer, "timer");
        Objects.requireNonNull(nanoClock, "nanoClock");
    }
}
