package dev.store.bench.compare;

import dev.store.bench.cluster.Cluster;
import dev.store.bench.load.LoadDriver;
import dev.store.bench.load.LoadPlan;
import dev.store.bench.load.LoadSettings;
import dev.store.bench.load.Servers;
import dev.store.bench.load.Workload;
import dev.store.bench.stats.ProcessStats;
import dev.store.bench.workload.Job;
import dev.store.bench.workload.Session;
import dev.store.bench.workload.WorkloadType;
import dev.store.harness.HarnessException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Measures one-time events such as failover and start-up, each on a fresh cluster. */
final class EventStage {
    private static final Duration MAX_DURATION = Duration.ofMinutes(2);
    private static final Duration SETTLE = Duration.ofSeconds(5);
    /** The timeout of each attempt of a polling client. */
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);

    private static final long PAUSE_NANOS = 2_000_000;
    private static final Job WARMING = new Job(WorkloadType.PUT, 16, SystemUnderTest.NODES);

    private final ComparisonConfig setup;
    private final Results results;
    private final PrintStream progress;
    private final int block;

    EventStage(ComparisonConfig setup, Results results, PrintStream progress, int block) {
        this.setup = setup;
        this.results = results;
        this.progress = progress;
        this.block = block;
    }

    /** Measures one system, and records a failure instead of throwing it. */
    void measure(SystemUnderTest system, Job job) {
        progress.printf("bench: block %d, %s: %s%n", block, system.label(), job.label());
        try (Cluster cluster = system.start(setup.home())) {
            Optional<Double> value = switch (job.type()) {
                case EXPIRY -> expiry(system, cluster, job.count());
                case RECOVERY_POLLING -> Optional.of(recovery(system, cluster, POLL_TIMEOUT));
                case RECOVERY_BLOCKING -> Optional.of(recovery(system, cluster, MAX_DURATION));
                case STARTUP -> Optional.of(startUp(system, cluster, job.count()));
                case MEMORY -> Optional.of(memory(system, cluster, job.count()));
                case MEMORY_WATCHED -> memoryWatched(system, cluster, job.count());
                default -> throw new IllegalArgumentException(job.label() + " is not a one-time event");
            };
            if (value.isEmpty()) {
                results.markUnsupported(system, job);
                progress.printf("bench: %s: %s: this system has no equivalent workload%n", system.label(), job.label());
                return;
            }
            boolean memory = job.type() == WorkloadType.MEMORY || job.type() == WorkloadType.MEMORY_WATCHED;
            Metric metric = memory ? Metric.RESIDENT : Metric.MILLIS;
            progress.printf("bench: %s: %s %s%n", job.label(), MedianRange.shorten(value.get()), metric.title());
            results.add(new Sample(block, system, job, Phase.ONCE, Map.of(metric, value.get())));
        } catch (RuntimeException e) {
            results.failed(block, system, job.label(), String.valueOf(e.getMessage()));
            progress.printf("bench: %s: %s%n", system.label(), e);
        }
    }

    private Optional<Double> expiry(SystemUnderTest system, Cluster cluster, int leases) {
        try (Session session = system.open(cluster, SystemUnderTest.NODES)) {
            Optional<Session.MassExpiry> massExpiry = session.massExpiry();
            if (massExpiry.isEmpty()) {
                return Optional.empty();
            }
            warm(session, cluster);
            long dueNanos = massExpiry.get().prepare(leases);
            LockSupport.parkNanos(dueNanos - System.nanoTime() - TimeUnit.SECONDS.toNanos(1));
            while (massExpiry.get().remainingKeys() > 0) {
                checkTime(dueNanos, "leases have not expired");
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            return Optional.of(millisSince(dueNanos));
        }
    }

    /** Returns the time from killing the leader until a surviving node acknowledges a put. */
    private double recovery(SystemUnderTest system, Cluster cluster, Duration timeout) {
        try (Session session = system.open(cluster, SystemUnderTest.NODES)) {
            warm(session, cluster);
            int leader = cluster.leader();
            List<Integer> left = IntStream.range(0, SystemUnderTest.NODES)
                    .filter(node -> node != leader)
                    .boxed()
                    .toList();
            // Open both connections first, as a running client would have.
            left.forEach(node -> session.put(node, MAX_DURATION).join());
            long start = System.nanoTime();
            cluster.kill(leader);
            for (int attempt = 0; ; attempt++) {
                try {
                    session.put(left.get(attempt % left.size()), timeout).join();
                    return millisSince(start);
                } catch (CompletionException e) {
                    checkTime(start, "no put was acknowledged");
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        }
    }

    private double startUp(SystemUnderTest system, Cluster cluster, int keys) {
        fill(system, cluster, keys);
        cluster.stop();
        long start = System.nanoTime();
        cluster.launch();
        PortProbe ports = new PortProbe(cluster.endpoints());
        while (true) {
            Optional<Integer> open = ports.anyOpen();
            if (open.isPresent()) {
                // Use a new session each time, because a refused connection would back off before it retries.
                try (Session session = system.open(cluster, SystemUnderTest.NODES)) {
                    session.read(open.get(), Duration.ofSeconds(1)).join();
                    return millisSince(start);
                } catch (CompletionException e) {
                    // The node listens, but cannot serve reads yet.
                }
            }
            checkTime(start, "no read succeeded");
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private double memory(SystemUnderTest system, Cluster cluster, int keys) {
        fill(system, cluster, keys);
        return settled(cluster);
    }

    private Optional<Double> memoryWatched(SystemUnderTest system, Cluster cluster, int watchers) {
        Job job = new Job(WorkloadType.PUT_IDLE_WATCHES, watchers, SystemUnderTest.NODES);
        LoadSettings settings = setup.sizes().settings(setup.sizes().keySpace(), watchers);
        LoadDriver driver = new LoadDriver(new Servers(cluster.pids(), cluster.directory()), progress);
        try (Session session = system.open(cluster, SystemUnderTest.NODES)) {
            Optional<Workload> watched = session.workload(job, settings, driver);
            if (watched.isEmpty()) {
                return Optional.empty();
            }
            try (Workload open = watched.get()) {
                open.prepare();
                return Optional.of(settled(cluster));
            }
        }
    }

    private static double settled(Cluster cluster) {
        IdleWaiter.pause(SETTLE);
        return ProcessStats.of(cluster.pids()).residentBytes() / (double) (1 << 20);
    }

    private void fill(SystemUnderTest system, Cluster cluster, int keys) {
        if (keys > 0) {
            try (Session session = system.open(cluster, SystemUnderTest.NODES)) {
                session.preload(setup.sizes().settings(keys, 0));
            }
        }
    }

    /** Runs puts for a while, so that the event hits JVMs whose hot paths are compiled, as in production. */
    private void warm(Session session, Cluster cluster) {
        LoadDriver driver = new LoadDriver(new Servers(cluster.pids(), cluster.directory()), progress);
        LoadSettings settings = setup.sizes().settings(setup.sizes().keySpace(), 0);
        try (Workload workload = session.workload(WARMING, settings, driver)
                .orElseThrow(() -> new IllegalStateException("this system has no put workload"))) {
            driver.run(
                    workload,
                    new LoadPlan(
                            WARMING.clients(), 0, Duration.ZERO, setup.times().fresh(), Duration.ZERO));
        }
    }

    private static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }

    private static void checkTime(long startNanos, String what) {
        if (System.nanoTime() - startNanos > MAX_DURATION.toNanos()) {
            throw new HarnessException(what + " after " + MAX_DURATION.toSeconds() + " s");
        }
    }
}
