package dev.store.bench.compare;

import dev.store.bench.cluster.Cluster;
import dev.store.bench.load.LoadDriver;
import dev.store.bench.load.LoadPlan;
import dev.store.bench.load.LoadSettings;
import dev.store.bench.load.SequentialLoad;
import dev.store.bench.load.Servers;
import dev.store.bench.load.Workload;
import dev.store.bench.stats.Measurement;
import dev.store.bench.stats.ProcessStats;
import dev.store.bench.stats.ThreadProfile;
import dev.store.bench.workload.Job;
import dev.store.bench.workload.Session;
import dev.store.harness.HarnessException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One system's fresh cluster, on which a {@link Scenario} runs its workloads and records its results. */
final class Trial implements AutoCloseable {
    private static final int VALUE_BYTES = 256;

    private final Summary.Options options;
    private final SystemUnderTest system;
    private final int keys;
    private final PrintStream progress;
    private final Cluster cluster;
    private final Servers servers;
    private final Map<String, Double> results = new LinkedHashMap<>();

    Trial(Summary.Options options, SystemUnderTest system, int keys, PrintStream progress) {
        this.options = options;
        this.system = system;
        this.keys = keys;
        this.progress = progress;
        long start = System.nanoTime();
        this.cluster = system.start(options.home());
        results.put("start of three nodes until all know the leader, s", (System.nanoTime() - start) / 1e9);
        this.servers = new Servers(cluster.pids(), cluster.directory());
    }

    Duration warmUp() {
        return options.warmUp();
    }

    Duration interval() {
        return options.interval();
    }

    /** Puts keys one at a time, at the three nodes in turn, as etcd's own client does. */
    Measurement sequentialPuts(long count, Duration period) {
        return sequentialPuts(cluster.endpoints(), count, period);
    }

    /** Puts keys one at a time at the leader, as Store's Java client does when it writes often. */
    Measurement sequentialPutsAtLeader(long count) {
        return sequentialPuts(List.of(cluster.endpoints().get(cluster.leader())), count, Duration.ZERO);
    }

    private Measurement sequentialPuts(List<String> endpoints, long count, Duration period) {
        Job job = Job.of("put@1/" + endpoints.size(), 1, 1);
        try (Session session = system.open(endpoints, job.connections());
                Workload puts = workload(session, job, new LoadDriver(servers, progress))) {
            ThreadProfile before = profile();
            Measurement measured = SequentialLoad.run(puts, count, period, servers);
            report(count + " sequential puts", before, count);
            return measured;
        }
    }

    /** Runs a job of {@code bench compare} at its highest rate. */
    Measurement load(String name, Duration warmUp) {
        Job job = Job.of(name, 1, SystemUnderTest.NODES);
        LoadDriver driver = new LoadDriver(servers, progress);
        try (Session session = system.open(cluster, job.connections());
                Workload workload = workload(session, job, driver)) {
            ThreadProfile[] before = {ThreadProfile.EMPTY};
            LoadPlan plan = new LoadPlan(job.clients(), 0, warmUp, interval(), Duration.ZERO);
            Measurement measured =
                    driver.run(workload, plan, () -> before[0] = profile()).get(0);
            if (!measured.errors().isEmpty()) {
                throw new HarnessException(job.label() + " failed: " + measured.errors() + cluster.logs());
            }
            report(job.label(), before[0], measured.latency().count());
            return measured;
        }
    }

    /** Returns the CPU time that the nodes use during one interval without requests, and their memory at its end. */
    ProcessStats idle() {
        ThreadProfile threads = profile();
        ProcessStats before = ProcessStats.of(servers.pids());
        IdleWaiter.pause(interval());
        ProcessStats used = ProcessStats.of(servers.pids()).since(before);
        report("an idle second", threads, interval().toSeconds());
        return used;
    }

    long anonymousBytes() {
        return ProcessStats.anonymousBytes(servers.pids());
    }

    void record(String row, double value) {
        progress.printf("bench: %s: %s: %s%n", system.label(), row, MedianRange.shorten(value));
        results.put(row, value);
    }

    Map<String, Double> results() {
        return results;
    }

    private Workload workload(Session session, Job job, LoadDriver driver) {
        return session.workload(job, LoadSettings.standard(keys, VALUE_BYTES, job.watchers()), driver)
                .orElseThrow(() -> new IllegalArgumentException("this system has no workload " + job.label()));
    }

    private ThreadProfile profile() {
        return options.profile() ? ThreadProfile.of(servers.pids()) : ThreadProfile.EMPTY;
    }

    private void report(String workload, ThreadProfile before, long operations) {
        if (options.profile()) {
            progress.printf(
                    "%n%s, %s; all nodes, per operation:%n%s%n",
                    system.label(), workload, profile().since(before).table(operations));
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
