package dev.store.kubernetes;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The metrics of the process, in the Prometheus text format. */
final class SyncMetrics {
    final AtomicLong storeWrites = new AtomicLong();
    final AtomicLong kubernetesWrites = new AtomicLong();
    final AtomicLong errors = new AtomicLong();
    final AtomicLong resignations = new AtomicLong();
    final AtomicLong deferredRemovals = new AtomicLong();
    private final AtomicLong rounds = new AtomicLong();
    private volatile long lastRoundNanos = System.nanoTime();

    void termStarted() {
        lastRoundNanos = System.nanoTime();
    }

    void roundFinished() {
        lastRoundNanos = System.nanoTime();
        rounds.incrementAndGet();
    }

    /** Renders all metrics. A standby has no term. */
    String render(boolean ready, @Nullable LeaderTerm term) {
        long age = term == null ? 0 : TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - lastRoundNanos);
        return metric("leader", "Whether this replica is syncing.", term == null ? 0 : 1)
                + metric("ready", "Whether /readyz succeeds.", ready ? 1 : 0)
                + metric("pending", "Objects that wait to be compared.", term == null ? 0 : term.pending())
                + metric("problems", "Objects that cannot be synced completely.", term == null ? 0 : term.problems())
                + metric("last_round_age_seconds", "Time since the leader's last full comparison.", age)
                + metric("rounds_total", "Full comparisons of both sides.", rounds.get())
                + metric("errors_total", "Failed attempts to sync an object.", errors.get())
                + metric("removals_deferred_total", "Removals delayed by --max-removals.", deferredRemovals.get())
                + metric("resignations_total", "Terms that ended because one side was unreachable.", resignations.get())
                + header("writes_total", "Successful writes.")
                + "store_sync_writes_total{target=\"store\"} " + storeWrites.get() + "\n"
                + "store_sync_writes_total{target=\"kubernetes\"} " + kubernetesWrites.get() + "\n";
    }

    private static String metric(String name, String help, long value) {
        return header(name, help) + "store_sync_" + name + " " + value + "\n";
    }

    private static String header(String name, String help) {
        String type = name.endsWith("_total") ? "counter" : "gauge";
        return "# HELP store_sync_" + name + " " + help + "\n# TYPE store_sync_" + name + " " + type + "\n";
    }
}
