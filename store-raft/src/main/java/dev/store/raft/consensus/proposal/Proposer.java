package dev.store.raft.consensus.proposal;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.WriteTraceListener;
import dev.store.raft.consensus.leadership.Leadership;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.LogBatch;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Batches commands into log entries (group commit). A command is proposed at once when no entry is in flight. Otherwise
 * commands queue until a slot is free. A single client therefore never waits, and a thousand clients share each disk
 * write.
 *
 * <p>One thread proposes all batches, so the log has them in the same order, and their timestamps never decrease.
 */
public final class Proposer implements AutoCloseable {
    /** The largest entry that an appender can send. A larger one would make the leader step down. */
    public static final int ENTRY_LIMIT_BYTES = 4 << 20;

    /** The largest command that fits into one entry, with room for the envelope. */
    public static final int MAX_COMMAND_BYTES = ENTRY_LIMIT_BYTES - (256 << 10);

    private static final long UNTIL_WOKEN = Duration.ofHours(1).toNanos();

    private final ReplicaOptions.Batching limits;
    private final Duration timeout;
    private final Clock clock;
    private final Timestamps timestamps;
    private final LongSupplier leaseTimeMs;
    private final Leadership leadership;
    private final Submitter submitter;
    private final Executor replies;
    private final Runnable settled;
    private final BooleanSupplier followersLearnCommits;
    private final Consumer<LogBatch.Builder> beginning;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition work = lock.newCondition();
    private final ArrayDeque<PendingBatch.Waiting> queue = new ArrayDeque<>();
    private final List<PendingBatch> inFlight = new ArrayList<>();
    private final BatchLinger linger = new BatchLinger();
    private final IdleDetector idle = new IdleDetector();
    /**
     * The queue length at which the proposer thread must be woken. Waking it for each command while it can do nothing
     * would cost more than the command itself.
     */
    private int wakeAt = 1;

    private boolean timerRests;
    private long queuedBytes;
    private boolean closed;
    private final Thread thread;
    private volatile @Nullable WriteTraceListener traceListener;

    /**
     * The dependencies of a proposer.
     *
     * @param settled called when no entry has followed the last one for a while; must not block
     * @param followersLearnCommits whether all followers learn of each commit anyway, so that {@code settled} needs no
     *     timer
     * @param beginning adds whatever must precede the commands of an entry
     */
    public record Wiring(
            Clock clock,
            LongSupplier appliedWallTimeMs,
            LongSupplier leaseTimeMs,
            Leadership leadership,
            Submitter submitter,
            Executor replies,
            Runnable settled,
            BooleanSupplier followersLearnCommits,
            Consumer<LogBatch.Builder> beginning) {}

    /** Appends entries to the leader's log in the order of the calls, and reports a failure to the batch. */
    public interface Submitter {
        void submit(PendingBatch batch);
    }

    public Proposer(String member, ReplicaOptions.Batching limits, Duration timeout, Wiring wiring) {
        this.limits = limits;
        this.timeout = timeout;
        this.clock = wiring.clock();
        this.timestamps = new Timestamps(wiring.appliedWallTimeMs());
        this.leaseTimeMs = wiring.leaseTimeMs();
        this.leadership = wiring.leadership();
        this.submitter = wiring.submitter();
        this.replies = wiring.replies();
        this.settled = wiring.settled();
        this.followersLearnCommits = wiring.followersLearnCommits();
        this.beginning = wiring.beginning();
        this.thread = new Thread(this::run, "proposer-" + member);
        this.thread.setDaemon(true);
    }

    public void start() {
        thread.start();
    }

    /** Sets the listener for the timings of traced writes. */
    public void trace(WriteTraceListener observer) {
        traceListener = observer;
    }

    /** Queues a command. */
    public CompletableFuture<CommandResult> propose(Command submitted) {
        Command command =
                submitted.hasTrace() ? submitted.toBuilder().clearTrace().build() : submitted;
        int bytes = command.getSerializedSize();
        if (bytes > MAX_COMMAND_BYTES) {
            return refused(
                    ErrorCode.TOO_LARGE, "command: " + bytes + " bytes (expected: at most " + MAX_COMMAND_BYTES + ")");
        }
        if (!leadership.leading()) {
            return refused(ErrorCode.NO_LEADER, "no leader: this member is not the leader; nothing was proposed");
        }
        PendingBatch.Waiting waiting = new PendingBatch.Waiting(
                command,
                bytes,
                System.nanoTime(),
                new CompletableFuture<>(),
                submitted.hasTrace() ? submitted.getTrace() : null);
        lock.lock();
        try {
            if (closed) {
                return refused(ErrorCode.NOT_READY, "this member is stopping; nothing was proposed");
            }
            // Heartbeats go before changes. Each member has only a few rounds of renewals in flight.
            int room = command.hasRenewLeases() ? 2 : 1;
            if (queue.size() / room >= limits.queueOperations() || (queuedBytes + bytes) / room > limits.queueBytes()) {
                return refused(
                        ErrorCode.OVERLOADED,
                        "proposals waiting: " + queue.size() + " with " + queuedBytes + " bytes (expected: at most "
                                + limits.queueOperations() + " with " + limits.queueBytes()
                                + "); nothing was proposed");
            }
            if (command.hasRenewLeases()) {
                queue.addFirst(waiting);
            } else {
                queue.add(waiting);
            }
            queuedBytes += WriteMemory.heapBytes(command);
            if (queue.size() >= wakeAt) {
                wake();
            }
        } finally {
            lock.unlock();
        }
        return waiting.result();
    }

    /** Fails the entries that have been in flight for too long. Called periodically. */
    public void expire() {
        List<PendingBatch> late;
        lock.lock();
        try {
            late = inFlight.stream()
                    .filter(batch -> batch.ageNanos() > timeout.toNanos())
                    .toList();
            if (!leadership.leading() && !queue.isEmpty()) {
                // The proposer thread then rejects the queued commands.
                wake();
            }
        } finally {
            lock.unlock();
        }
        late.forEach(batch -> batch.expired("no response within " + timeout.toMillis() + " ms"));
    }

    /** Sets whether the leader writes fewer and larger entries, so that a follower can catch up before the log is purged. */
    public void saveEntries(boolean save) {
        linger.saveEntries(save);
    }

    /** The number of queued commands. */
    int queued() {
        lock.lock();
        try {
            return queue.size();
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        while (true) {
            List<PendingBatch.Waiting> taken;
            lock.lock();
            try {
                awaitWork();
                if (closed) {
                    break;
                }
                taken = take();
            } finally {
                lock.unlock();
            }
            Leadership.Term term = leadership.current();
            if (term != null) {
                submit(taken, term);
            } else {
                refuse(taken, ErrorCode.NO_LEADER, "no leader: leadership was lost; nothing was proposed");
            }
        }
        refuse(new ArrayList<>(queue), ErrorCode.NOT_READY, "this member is stopping; nothing was proposed");
    }

    private void awaitWork() {
        while (!closed) {
            long nanos = nanosToWait(System.nanoTime());
            if (nanos <= 0) {
                return;
            }
            try {
                long _ = work.awaitNanos(nanos);
            } catch (InterruptedException e) {
                // No code interrupts this thread, and an interrupt would only shorten the wait.
            }
        }
    }

    /** The nanoseconds to wait before proposing; 0 or less if a batch is due. */
    private long nanosToWait(long now) {
        if (queue.isEmpty()) {
            wakeAt = 1;
            return waitForIdle(now);
        }
        if (inFlight.size() >= limits.maxInFlight() && leadership.leading()) {
            wakeAt = Integer.MAX_VALUE;
            return UNTIL_WOKEN;
        }
        wakeAt = linger.targetCommands();
        return linger.remaining(queue.size(), now);
    }

    /**
     * Triggers the commit notification when the proposer is idle. This costs nothing under load, because the next
     * command wakes this thread anyway.
     */
    private long waitForIdle(long now) {
        timerRests = !idle.isNotificationPending() || followersLearnCommits.getAsBoolean();
        if (timerRests) {
            return UNTIL_WOKEN;
        }
        long remaining = idle.remaining(now);
        if (remaining > 0) {
            return remaining;
        }
        idle.notified();
        settled.run();
        return UNTIL_WOKEN;
    }

    private void wake() {
        wakeAt = Integer.MAX_VALUE;
        work.signal();
    }

    private List<PendingBatch.Waiting> take() {
        List<PendingBatch.Waiting> taken = new ArrayList<>();
        int bytes = 0;
        while (!queue.isEmpty()
                && taken.size() < limits.maxOperations()
                && (taken.isEmpty() || bytes + queue.element().bytes() <= limits.maxBytes())) {
            PendingBatch.Waiting next = queue.remove();
            taken.add(next);
            bytes += next.bytes();
            queuedBytes -= WriteMemory.heapBytes(next.command());
        }
        return taken;
    }

    private void submit(List<PendingBatch.Waiting> taken, Leadership.Term term) {
        long clockMs = clock.millis();
        long wallTimeMs = timestamps.next(clockMs);
        LogBatch.Builder builder = LogBatch.newBuilder()
                .setWallTimeMs(wallTimeMs)
                .setLeaseTimeMs(leaseTimeMs.getAsLong())
                .setLeaseTerm(term.number());
        if (clockMs != wallTimeMs) {
            builder.setClockMs(clockMs);
        }
        beginning.accept(builder);
        taken.forEach(waiting -> builder.addCommands(waiting.command()));
        PendingBatch batch = new PendingBatch(builder.build(), taken, replies, this::finished);
        lock.lock();
        try {
            inFlight.add(batch);
            idle.began(System.nanoTime());
        } finally {
            lock.unlock();
        }
        try {
            submitter.submit(batch);
        } catch (RuntimeException e) {
            batch.failed(String.valueOf(e.getMessage()));
        }
    }

    private void finished(PendingBatch batch) {
        WriteTraceListener observer = traceListener;
        if (observer != null) {
            batch.reportTimings(observer);
        }
        lock.lock();
        try {
            inFlight.remove(batch);
            long now = System.nanoTime();
            long took = batch.ageNanos();
            linger.completed(batch.commands(), queue.size(), now, took);
            idle.completed(now, took);
            // A link may have closed since the thread went to sleep without its timer.
            if (!queue.isEmpty() || (timerRests && !followersLearnCommits.getAsBoolean())) {
                wake();
            } else {
                wakeAt = 1;
            }
        } finally {
            lock.unlock();
        }
    }

    private void refuse(List<PendingBatch.Waiting> taken, ErrorCode code, String message) {
        if (!taken.isEmpty()) {
            StoreException error = new StoreException(code, message);
            replies.execute(() -> taken.forEach(waiting -> waiting.result().completeExceptionally(error)));
        }
    }

    private static CompletableFuture<CommandResult> refused(ErrorCode code, String message) {
        return CompletableFuture.failedFuture(new StoreException(code, message));
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            work.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
