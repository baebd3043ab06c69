package dev.store.cli.locks;

import dev.store.api.error.StoreException;
import dev.store.api.locks.HeldLock;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.process.OrphanKiller;
import dev.store.cli.process.ProcessTree;
import dev.store.cli.process.Signals;
import dev.store.cli.process.UserEnvironment;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs a job, which is a command with all processes that it starts, under a lock. One thread watches the job, stops it and then releases
 * the lock, so the lock is never released while the job runs.
 *
 * <p>A lease that is not renewed expires without this process. It is renewed after each ninth of its TTL, and more than half
 * is left for retries, for example during a leader election. The job gets SIGTERM in the last third, and SIGKILL shortly before its end.
 */
final class ProcessUnderLock {
    private static final long MAX_KILL_MARGIN_MILLIS = 1_000;
    private static final int POLLS_PER_REFRESH = 20;

    private final Context context;
    private final HeldLock lock;
    private final CompletableFuture<StoreException> lost;
    private final long graceMillis;
    private final Supplier<Duration> remaining;

    // The remaining time of the lease at which the job gets each signal.
    private final long terminateAtMillis;
    private final long killAtMillis;

    private volatile boolean stopRequested;

    /** @param remaining a lower bound on the time until the lock's lease expires */
    ProcessUnderLock(Context context, HeldLock lock, long graceMillis, Duration ttl, Supplier<Duration> remaining) {
        this.context = context;
        this.lock = lock;
        this.lost = lock.lost();
        this.graceMillis = graceMillis;
        this.remaining = remaining;
        this.killAtMillis = Math.min(ttl.toMillis() / 8, MAX_KILL_MARGIN_MILLIS);
        this.terminateAtMillis = killAtMillis + Math.min(graceMillis, ttl.toMillis() / 3 - killAtMillis);
    }

    /** Runs a command and returns its exit code, or {@link ExitCode#CONFLICT} if the lock was lost. */
    int run(List<String> command) throws IOException {
        context.out().flush();
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        UserEnvironment.restore(builder.environment());
        builder.environment().put("STORE_LOCK_NAME", lock.name());
        builder.environment().put("STORE_LOCK_TOKEN", Long.toString(lock.token()));
        CompletableFuture<Boolean> finished = new CompletableFuture<>();
        // On SIGINT or SIGTERM, the JVM and its keepalives run until this hook returns.
        Thread hook = new Thread(
                () -> {
                    stopRequested = true;
                    finished.join();
                },
                "end-process");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            // The grant may arrive at the end of an outage, just before the next renewal.
            while (isAtRisk() && !lost.isDone() && !stopRequested) {
                ProcessTree.pause();
            }
            if (lost.isDone()) {
                throw lost.join();
            }
            if (stopRequested) {
                return ExitCode.FAILED;
            }
            try (Signals signals = new Signals()) {
                ProcessTree job = signals.start(builder);
                try (OrphanKiller killer = new OrphanKiller(job)) {
                    return supervise(job);
                }
            }
        } finally {
            if (!lost.isDone()) {
                HoldingCommand.release(lock);
            }
            finished.complete(true);
            HoldingCommand.removeShutdownHook(hook);
        }
    }

    private boolean isAtRisk() {
        return remaining.get().toMillis() <= terminateAtMillis;
    }

    private int supervise(ProcessTree job) {
        boolean announced = false;
        for (long polls = 1; job.isWorking(); polls++) {
            if (lost.isDone() || isAtRisk()) {
                stop(job);
                context.err()
                        .println("store: the command was terminated: "
                                + (lost.isDone()
                                        ? lost.join().getMessage()
                                        : "lock \"" + lock.name() + "\": its lease could not be renewed in time"));
                return ExitCode.CONFLICT;
            }
            if (stopRequested) {
                stop(job);
            } else if (Thread.interrupted()) {
                stop(job);
                Thread.currentThread().interrupt();
                return ExitCode.FAILED;
            } else if (polls % POLLS_PER_REFRESH == 0) {
                job.refresh();
                if (!announced && !job.root().isAlive() && job.isWorking()) {
                    announced = true;
                    context.err()
                            .println(
                                    "store: the command has exited; holding the lock until its background processes end");
                    context.err().flush();
                }
            }
            ProcessTree.pause();
        }
        if (stopRequested) {
            // Ctrl-C also reaches the command, but not the processes that have left its session.
            stop(job);
        }
        if (lost.isDone()) {
            throw lost.join();
        }
        return job.root().exitValue();
    }

    private void stop(ProcessTree job) {
        // After a revocation or a pause of this process, no deadline is left to meet, and the job gets its whole grace
        // period.
        boolean isHeld = !remaining.get().isZero();
        job.terminate(graceMillis, () -> isHeld && remaining.get().toMillis() <= killAtMillis);
        while (job.isAlive()) {
            job.kill();
            ProcessTree.pause();
        }
    }
}
