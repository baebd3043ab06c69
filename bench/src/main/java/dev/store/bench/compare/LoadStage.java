package dev.store.bench.compare;

import dev.store.bench.cluster.Cluster;
import dev.store.bench.load.LoadDriver;
import dev.store.bench.load.LoadPlan;
import dev.store.bench.load.LoadSettings;
import dev.store.bench.load.Servers;
import dev.store.bench.load.Workload;
import dev.store.bench.stats.Measurement;
import dev.store.bench.stats.ProcessStats;
import dev.store.bench.stats.SystemCpu;
import dev.store.bench.workload.Job;
import dev.store.bench.workload.Session;
import dev.store.bench.workload.Stage;
import dev.store.bench.workload.WorkloadType;
import java.io.PrintStream;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Runs the workloads of one {@link Stage} in order, on a fresh cluster of one system. */
final class LoadStage {
    private static final Duration COLD = Duration.ofSeconds(10);
    /** The rate that etcd's own benchmark of watch latency uses. */
    private static final double WATCHED_PUTS_PER_SECOND = 100;

    private static final int PRELOADING_CONNECTIONS = 6;

    private final ComparisonConfig setup;
    private final Results results;
    private final PrintStream progress;
    private final Stage stage;
    private final List<Job> jobs;
    private final long keySpace;
    private final int block;

    /** Creates a runner for those jobs of a stage that share a cluster. */
    LoadStage(ComparisonConfig setup, Results results, PrintStream progress, Stage stage, List<Job> jobs, int block) {
        this.setup = setup;
        this.results = results;
        this.progress = progress;
        this.stage = stage;
        this.jobs = jobs;
        this.keySpace =
                stage == Stage.FILLED ? jobs.get(0).count() : setup.sizes().keySpace();
        this.block = block;
    }

    /** Measures one system. A failed job is recorded, and the others still run while the nodes are alive. */
    void measure(SystemUnderTest system) {
        try (Cluster cluster = system.start(setup.home())) {
            if (stage != Stage.WRITES) {
                preload(system, cluster);
            }
            boolean fresh = true;
            for (Job job : jobs) {
                try {
                    fresh = !measure(system, cluster, job, fresh) && fresh;
                } catch (RuntimeException e) {
                    results.failed(block, system, job.label(), String.valueOf(e.getMessage()));
                    progress.printf("bench: %s: %s%s%n", system.label(), e, cluster.logs());
                }
                cluster.checkAlive();
            }
        }
    }

    /**
     * Loads the keys, then restarts the cluster: on each read, etcd 3.4.23 copies a buffer whose size depends on the
     * preceding writes.
     */
    private void preload(SystemUnderTest system, Cluster cluster) {
        try (Session session = system.open(cluster, PRELOADING_CONNECTIONS)) {
            session.preload(setup.sizes().settings(keySpace, 0));
        }
        cluster.stop();
        cluster.launch();
        cluster.awaitReady();
    }

    /** Runs one job, and returns whether the system supports it. */
    private boolean measure(SystemUnderTest system, Cluster cluster, Job job, boolean fresh) {
        Duration warmUp = fresh ? setup.times().fresh() : setup.times().warmUp();
        boolean fixedRate = job.type() == WorkloadType.WATCH_DELAY;
        boolean cold = fresh && stage == Stage.WRITES && !fixedRate && warmUp.compareTo(COLD) >= 0;
        LoadPlan plan = new LoadPlan(
                job.clients(),
                fixedRate ? WATCHED_PUTS_PER_SECOND : 0,
                warmUp,
                setup.times().measured(),
                cold ? COLD : Duration.ZERO);
        if (!run(system, cluster, job, plan)) {
            results.markUnsupported(system, job);
            progress.printf("bench: %s: %s: this system has no equivalent workload%n", system.label(), job.label());
            return false;
        }
        double rate = results.slowest(job, 1) / 2;
        if (block > 1 && rate > 0 && hasSteadyRate(job.type())) {
            run(
                    system,
                    cluster,
                    job,
                    new LoadPlan(
                            job.clients(),
                            rate,
                            setup.times().warmUp().dividedBy(2),
                            setup.times().measured(),
                            Duration.ZERO));
        }
        return true;
    }

    /** A workload whose clients wait for each other by design has no meaningful latency at half the rate. */
    private static boolean hasSteadyRate(WorkloadType workloadType) {
        return !workloadType.countsEvents() && workloadType != WorkloadType.LOCK_CONTENDED;
    }

    private boolean run(SystemUnderTest system, Cluster cluster, Job job, LoadPlan plan) {
        progress.printf(
                "bench: block %d, %s: %s%s%n",
                block,
                system.label(),
                job.label(),
                plan.rate() > 0 ? String.format(Locale.ROOT, ", %.0f per second", plan.rate()) : "");
        LoadSettings settings = job.type() == WorkloadType.PUT_IDLE_WATCHES
                ? LoadSettings.idle(keySpace, setup.sizes().valueBytes(), job.watchers())
                : setup.sizes().settings(keySpace, job.watchers());
        try (Session session = system.open(cluster, job.connections())) {
            LoadDriver driver = new LoadDriver(new Servers(cluster.pids(), cluster.directory()), progress);
            Optional<Workload> found = session.workload(job, settings, driver);
            if (found.isEmpty()) {
                return false;
            }
            try (Workload workload = found.get()) {
                BackgroundCpu others = BackgroundCpu.since(cluster);
                List<Measurement> measured = driver.run(workload, plan);
                double otherCores = others.cores(cluster);
                for (Measurement measurement : measured) {
                    boolean cold = measurement.phase().equals("cold");
                    Map<Metric, Double> values = new EnumMap<>(SampleMetrics.of(job.type(), measurement));
                    values.put(Metric.OTHERS, otherCores);
                    Phase phase = cold ? Phase.COLD : plan.rate() > 0 ? Phase.STEADY : Phase.FULL;
                    results.add(new Sample(block, system, job, phase, values));
                }
            }
            return true;
        }
    }

    /** Measures the CPU time of processes other than the nodes and the load generator. */
    private record BackgroundCpu(long busyMicros, long ownMicros, long startNanos) {
        static BackgroundCpu since(Cluster cluster) {
            return new BackgroundCpu(SystemCpu.busyMicros(), own(cluster), System.nanoTime());
        }

        double cores(Cluster cluster) {
            double micros = (System.nanoTime() - startNanos) / 1e3;
            long others = SystemCpu.busyMicros() - busyMicros - (own(cluster) - ownMicros);
            return Math.max(0, others / micros);
        }

        private static long own(Cluster cluster) {
            return ProcessStats.of(cluster.pids()).cpuMicros()
                    + ProcessStats.ofSelf().cpuMicros();
        }
    }
}
