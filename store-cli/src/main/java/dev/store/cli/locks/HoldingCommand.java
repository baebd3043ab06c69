package dev.store.cli.locks;

import dev.store.api.client.Bytes;
import dev.store.api.client.Lease;
import dev.store.api.client.Renewals;
import dev.store.api.client.StoreClient;
import dev.store.api.error.GrpcErrors;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockLeases;
import dev.store.api.locks.LockSpec;
import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.command.StreamCommand;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Base class of the commands that hold a lock while a child command runs, or until Ctrl-C. */
public abstract class HoldingCommand extends StreamCommand {
    /** The timeout for releasing the lock, which must not delay shutdown for long. */
    private static final long RELEASE_TIMEOUT_MILLIS = 2_000;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            order = 10,
            description = "How long to wait; 0 tries once. The exit code is 1 on timeout. Default: 1d.")
    @Nullable
    String wait;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            defaultValue = "10s",
            order = 11,
            description =
                    "Lease TTL: how long the lock stays held if this process is killed. Default: ${DEFAULT-VALUE}.")
    String ttl = "10s";

    @Option(
            names = "--owner",
            paramLabel = "NAME",
            order = 12,
            description = "Owner name. Default: derived from the host and process.")
    @Nullable
    String owner;

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            defaultValue = "5s",
            order = 13,
            description = "Time between SIGTERM and SIGKILL for COMMAND. It is cut short if the lease is"
                    + " about to expire. Default: ${DEFAULT-VALUE}.")
    String grace = "5s";

    HoldingCommand(Context context) {
        super(context);
    }

    /** Acquires the lock and runs the command under it. Without a command, holds the lock until Ctrl-C. */
    final int hold(StoreClient client, LockSpec requested, @Nullable Bytes value, List<String> command)
            throws IOException {
        long graceMillis = Durations.parseMillis("--grace", grace);
        CompletableFuture<HeldLock> acquisition = client.locks().lock(withOptions(requested, value));
        Thread cancelHook = new Thread(() -> acquisition.cancel(false), "give-up");
        Runtime.getRuntime().addShutdownHook(cancelHook);
        HeldLock lock;
        try {
            lock = acquisition.join();
        } catch (CompletionException e) {
            throw GrpcErrors.fromGrpc(e);
        } catch (CancellationException e) {
            // A signal has ended the wait, and determines the exit code.
            return ExitCode.FAILED;
        } finally {
            removeShutdownHook(cancelHook);
        }
        if (command.isEmpty()) {
            print(lock);
            return holdUntilShutdown(lock);
        }
        Lease lease = LockLeases.of(lock);
        Renewals.makeEager(lease);
        return new ProcessUnderLock(context, lock, graceMillis, lease.ttl(), lease::remaining).run(command);
    }

    private LockSpec withOptions(LockSpec requested, @Nullable Bytes value) {
        LockSpec spec = requested.ttl(Duration.ofMillis(Durations.parseMillis("--ttl", ttl)));
        if (wait != null) {
            spec = spec.atMost(Duration.ofMillis(Durations.parseMillis("--wait", wait)));
        }
        if (owner != null) {
            spec = spec.owner(owner);
        }
        return value == null ? spec : spec.value(value);
    }

    private void print(HeldLock lock) throws IOException {
        if (cluster.json()) {
            context.println(new Json()
                    .object()
                    .field("name", lock.name())
                    .field("owner", lock.owner())
                    .field("token", lock.token())
                    .id("lease_id", lock.leaseId())
                    .endObject()
                    .take());
        } else {
            context.println("held " + lock.name() + ", token " + lock.token());
        }
        context.out().flush();
    }

    private static int holdUntilShutdown(HeldLock lock) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> release(lock), "give-back"));
        throw lock.lost().join();
    }

    static void release(HeldLock lock) {
        try {
            lock.unlock()
                    .orTimeout(RELEASE_TIMEOUT_MILLIS, java.util.concurrent.TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException e) {
            // The lock is released when its lease expires.
            return;
        }
    }

    public static void removeShutdownHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down, so the hook will run.
            return;
        }
    }
}
