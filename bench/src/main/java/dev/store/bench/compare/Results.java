package dev.store.bench.compare;

import dev.store.bench.workload.Job;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The samples and failures of a comparison, and the statistics over them. */
final class Results {
    private final ComparisonConfig setup;
    private final List<Sample> samples = new ArrayList<>();
    private final Map<SystemUnderTest, Set<Job>> unsupported = new LinkedHashMap<>();
    private final List<Failure> failures = new ArrayList<>();

    Results(ComparisonConfig setup) {
        this.setup = setup;
    }

    /** One row of the comparison: a job in a phase. */
    record Line(Job job, Phase phase) {}

    /** A measurement that failed. */
    record Failure(int block, SystemUnderTest peer, String what, String message) {}

    void add(Sample sample) {
        samples.add(sample);
    }

    /** Records that the system has no equivalent of the job. */
    void markUnsupported(SystemUnderTest peer, Job job) {
        unsupported.computeIfAbsent(peer, any -> new LinkedHashSet<>()).add(job);
    }

    boolean isUnsupported(SystemUnderTest peer, Job job) {
        return unsupported.getOrDefault(peer, Set.of()).contains(job);
    }

    void failed(int block, SystemUnderTest peer, String what, String message) {
        failures.add(new Failure(block, peer, what, message));
    }

    List<Failure> failures() {
        return List.copyOf(failures);
    }

    ComparisonConfig setup() {
        return setup;
    }

    /** Returns the rows that have samples, in the order of the jobs. */
    List<Line> lines() {
        List<Line> lines = new ArrayList<>();
        for (Job job : setup.jobs().stream().distinct().toList()) {
            for (Phase phase : Phase.values()) {
                if (samples.stream().anyMatch(sample -> sample.job().equals(job) && sample.phase() == phase)) {
                    lines.add(new Line(job, phase));
                }
            }
        }
        return lines;
    }

    /** Returns a system's metric over all blocks, or empty if it has no sample. */
    Optional<MedianRange> spread(Line line, SystemUnderTest peer, Metric metric) {
        List<Double> values = new ArrayList<>(byBlock(line, peer, metric).values());
        return values.isEmpty() ? Optional.empty() : Optional.of(MedianRange.of(values));
    }

    /**
     * Returns the ratio of a system's metric to the base system's, taken within each block. Empty if no block has both.
     */
    Optional<MedianRange> ratio(Line line, SystemUnderTest peer, Metric metric) {
        Map<Integer, Double> base = byBlock(line, setup.base(), metric);
        List<Double> ratios = new ArrayList<>();
        byBlock(line, peer, metric).forEach((block, value) -> {
            double other = base.getOrDefault(block, 0.0);
            if (other > 0) {
                ratios.add(value / other);
            }
        });
        return ratios.isEmpty() ? Optional.empty() : Optional.of(MedianRange.of(ratios));
    }

    /** Returns the lowest throughput of any system for a job in a block, or 0 if no system ran the job. */
    double slowest(Job job, int block) {
        return samples.stream()
                .filter(sample -> sample.job().equals(job) && sample.phase() == Phase.FULL && sample.block() == block)
                .mapToDouble(sample -> sample.values().getOrDefault(Metric.PER_SECOND, 0.0))
                .min()
                .orElse(0);
    }

    /** Returns all results as a map for the JSON output. */
    Map<String, Object> asMap(Map<String, Object> machine) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("machine", machine);
        map.put("setup", setup.asMap());
        map.put("summary", lines().stream().map(this::summary).toList());
        map.put("samples", samples.stream().map(Results::asMap).toList());
        map.put("failures", failures.stream().map(Results::asMap).toList());
        return map;
    }

    private Map<String, Object> summary(Line line) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("workload", line.job().label());
        map.put("phase", line.phase().key());
        for (SystemUnderTest peer : setup.peers()) {
            Map<String, Object> metrics = new LinkedHashMap<>();
            for (Metric metric : Metric.values()) {
                spread(line, peer, metric).ifPresent(spread -> {
                    Map<String, Object> both = new LinkedHashMap<>(asMap(spread));
                    if (peer != setup.base()) {
                        ratio(line, peer, metric).ifPresent(ratio -> both.put("ratio_to_base", asMap(ratio)));
                    }
                    metrics.put(metric.key(), both);
                });
            }
            map.put(peer.label(), isUnsupported(peer, line.job()) ? "no close form" : metrics);
        }
        return map;
    }

    private static Map<String, Object> asMap(MedianRange spread) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("median", spread.median());
        map.put("min", spread.min());
        map.put("max", spread.max());
        return map;
    }

    private static Map<String, Object> asMap(Sample sample) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("block", sample.block());
        map.put("system", sample.peer().label());
        map.put("workload", sample.job().label());
        map.put("phase", sample.phase().key());
        sample.values().forEach((metric, value) -> map.put(metric.key(), value));
        return map;
    }

    private static Map<String, Object> asMap(Failure failure) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("block", failure.block());
        map.put("system", failure.peer().label());
        map.put("what", failure.what());
        map.put("message", failure.message());
        return map;
    }

    private Map<Integer, Double> byBlock(Line line, SystemUnderTest peer, Metric metric) {
        Map<Integer, Double> values = new LinkedHashMap<>();
        for (Sample sample : samples) {
            Double value = sample.values().get(metric);
            if (value != null
                    && sample.peer() == peer
                    && sample.job().equals(line.job())
                    && sample.phase() == line.phase()) {
                values.put(sample.block(), value);
            }
        }
        return values;
    }
}
