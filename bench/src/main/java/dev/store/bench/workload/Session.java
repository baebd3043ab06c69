package dev.store.bench.workload;

import dev.store.bench.load.LoadDriver;
import dev.store.bench.load.LoadSettings;
import dev.store.bench.load.Workload;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The load generator's connections to one system, and that system's implementation of each workload. */
public interface Session extends AutoCloseable {
    /** Returns the workload for a job, or empty if the system has no equivalent. */
    Optional<Workload> workload(Job job, LoadSettings settings, LoadDriver driver);

    /** Puts all keys of the settings' key space. */
    void preload(LoadSettings settings);

    /** Writes a probe key over the given connection, with a timeout. */
    CompletableFuture<?> put(int connection, Duration timeout);

    /** Reads the local, possibly stale state of the node behind the given connection, with a timeout. */
    CompletableFuture<?> read(int connection, Duration timeout);

    /** Returns the lease expiry benchmark, or empty if the system has no equivalent. */
    Optional<MassExpiry> massExpiry();

    @Override
    void close();

    /** Many leases with one key each, which all expire at about the same time. */
    interface MassExpiry {
        /** Creates the leases, and returns the earliest {@link System#nanoTime} at which one of them can expire. */
        long prepare(int leases);

        /** Returns the number of keys that still exist. */
        long remainingKeys();
    }
}
