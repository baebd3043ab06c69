package dev.store.bench.compare;

import dev.store.bench.load.LoadSettings;
import dev.store.bench.workload.Job;
import dev.store.bench.workload.Stage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The configuration of a comparison.
 *
 * @param home root of the checkout whose server is measured
 * @param peers the systems; factors are relative to the first
 * @param jobs the workloads, which run in this order within a stage
 * @param blocks the number of repetitions
 * @param times the warm-up and measurement durations
 * @param sizes the size of the data
 */
public record ComparisonConfig(
        Path home, List<SystemUnderTest> peers, List<Job> jobs, int blocks, Times times, Sizes sizes) {
    /** Estimated time to start and stop a cluster, and to wait until the machine is idle. */
    private static final int START_SECONDS = 12;
    /** Estimated rate of preloading keys. */
    private static final int FILLED_PER_SECOND = 10_000;
    /** Estimated duration of most one-time events. Lease expiry takes longer. */
    private static final int EVENT_SECONDS = 6;

    public ComparisonConfig {
        peers = List.copyOf(peers);
        jobs = List.copyOf(jobs);
        if (peers.isEmpty()) {
            throw new IllegalArgumentException("systems: none (expected: at least one)");
        }
        if (peers.stream().distinct().count() < peers.size()) {
            throw new IllegalArgumentException("systems: " + peers + " (expected: each once)");
        }
        if (jobs.isEmpty()) {
            throw new IllegalArgumentException("workloads: none (expected: at least one)");
        }
        if (blocks < 1) {
            throw new IllegalArgumentException("blocks: " + blocks + " (expected: at least 1)");
        }
    }

    /**
     * The durations of warm-up and measurement.
     *
     * @param fresh the warm-up before the first interval on a cluster
     * @param warmUp the warm-up before each later interval
     * @param measured the length of a measurement interval
     */
    public record Times(Duration fresh, Duration warmUp, Duration measured) {}

    /**
     * The size of the data.
     *
     * @param keySpace the number of distinct keys, unless a job specifies it
     * @param valueBytes the size of a value
     */
    public record Sizes(long keySpace, int valueBytes) {
        /** Returns the load settings for this value size. */
        LoadSettings settings(long keys, int watchers) {
            return LoadSettings.standard(keys, valueBytes, watchers);
        }
    }

    /** Returns the jobs of a stage. */
    List<Job> jobs(Stage stage) {
        return jobs.stream()
                .filter(job -> job.type().stage() == stage)
                .distinct()
                .toList();
    }

    /** Returns the jobs of a stage, grouped by the cluster that they share. */
    List<List<Job>> jobsByCluster(Stage stage) {
        List<Job> all = jobs(stage);
        if (stage != Stage.FILLED) {
            return all.isEmpty() ? List.of() : List.of(all);
        }
        return List.copyOf(all.stream()
                .collect(Collectors.groupingBy(Job::count, LinkedHashMap::new, Collectors.toList()))
                .values());
    }

    /** Returns the system that the others are compared with. */
    SystemUnderTest base() {
        return peers.get(0);
    }

    /** Estimates the duration of the comparison on an otherwise idle machine. */
    public Duration estimate() {
        long seconds = 0;
        for (Job job : jobs) {
            long steady = times.warmUp().toSeconds() / 2 + times.measured().toSeconds();
            seconds += job.type().stage() == Stage.EVENT
                    ? blocks * (START_SECONDS + times.fresh().toSeconds() + EVENT_SECONDS)
                    : blocks * times.warmUp().plus(times.measured()).toSeconds() + (blocks - 1) * steady;
        }
        for (Stage stage : List.of(Stage.READS, Stage.WRITES, Stage.FILLED)) {
            for (List<Job> shared : jobsByCluster(stage)) {
                long keys = stage == Stage.FILLED ? shared.get(0).count() : 0;
                seconds += blocks
                        * (START_SECONDS
                                + keys / FILLED_PER_SECOND
                                + times.fresh().toSeconds());
            }
        }
        return Duration.ofSeconds(seconds * peers.size());
    }

    /** Returns the configuration as a map for the JSON output. */
    Map<String, Object> asMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        Map<String, Object> systems = new LinkedHashMap<>();
        peers.forEach(peer -> systems.put(peer.label(), peer.description()));
        map.put("systems", systems);
        map.put("base", base().label());
        map.put("blocks", blocks);
        map.put("warm_up_fresh_seconds", times.fresh().toSeconds());
        map.put("warm_up_seconds", times.warmUp().toSeconds());
        map.put("measured_seconds", times.measured().toSeconds());
        map.put("key_space", sizes.keySpace());
        map.put("key_bytes", 8);
        map.put("value_bytes", sizes.valueBytes());
        return map;
    }
}
