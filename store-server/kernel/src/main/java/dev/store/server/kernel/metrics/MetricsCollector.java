package dev.store.server.kernel.metrics;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Collects the metrics of one scrape. A metric name must always be used with the same help text and label names. Label
 * values must have low, known cardinality: never use names of keys, services or users.
 */
public final class MetricsCollector {
    private final Map<String, GaugeSnapshot.Builder> gauges = new LinkedHashMap<>();
    private final Map<String, CounterSnapshot.Builder> counters = new LinkedHashMap<>();
    private final Map<String, HistogramSnapshot.Builder> histograms = new LinkedHashMap<>();
    private final MetricSnapshots.Builder others = MetricSnapshots.builder();
    private final StringBuilder written = new StringBuilder();

    MetricsCollector() {}

    /**
     * Adds a gauge.
     *
     * @param labels alternating label names and values
     */
    public MetricsCollector gauge(String name, String help, double value, String... labels) {
        gauges.computeIfAbsent(name, first -> GaugeSnapshot.builder().name(name).help(help))
                .dataPoint(GaugeDataPointSnapshot.builder()
                        .value(value)
                        .labels(Labels.of(labels))
                        .build());
        return this;
    }

    /** Adds a gauge with an integer value. */
    public MetricsCollector gauge(String name, String help, long value, String... labels) {
        return gauge(name, help, (double) value, labels);
    }

    /** Adds a gauge that is 1 for true and 0 for false. */
    public MetricsCollector gauge(String name, String help, boolean value, String... labels) {
        return gauge(name, help, value ? 1L : 0, labels);
    }

    /**
     * Adds an info metric, whose data is in its labels.
     *
     * @param name without the suffix {@code _info}, which is added
     */
    MetricsCollector info(String name, String help, String... labels) {
        others.metricSnapshot(InfoSnapshot.builder()
                .name(name)
                .help(help)
                .dataPoint(InfoDataPointSnapshot.builder()
                        .labels(Labels.of(labels))
                        .build())
                .build());
        return this;
    }

    /**
     * Adds a counter.
     *
     * @param name without the suffix {@code _total}, which is added
     */
    public MetricsCollector counter(String name, String help, long value, String... labels) {
        counters.computeIfAbsent(
                        name, first -> CounterSnapshot.builder().name(name).help(help))
                .dataPoint(CounterDataPointSnapshot.builder()
                        .value((double) value)
                        .labels(Labels.of(labels))
                        .build());
        return this;
    }

    /**
     * Adds a histogram.
     *
     * @param ends the upper bounds of the buckets, the last of which is infinite
     * @param counts the number of values in each bucket
     * @param sum the sum of all values
     */
    MetricsCollector histogram(String name, String help, double[] ends, long[] counts, double sum, String... labels) {
        histograms
                .computeIfAbsent(
                        name, first -> HistogramSnapshot.builder().name(name).help(help))
                .dataPoint(HistogramDataPointSnapshot.builder()
                        .classicHistogramBuckets(ClassicHistogramBuckets.of(ends, counts))
                        .sum(sum)
                        .labels(Labels.of(labels))
                        .build());
        return this;
    }

    /** Adds metrics that the Prometheus library has collected. */
    void add(MetricSnapshots known) {
        for (MetricSnapshot each : known) {
            others.metricSnapshot(each);
        }
    }

    /** Adds lines that are already in the Prometheus text format. Their metric names must not be used elsewhere. */
    public void addText(String lines) {
        written.append(lines);
    }

    /** Renders all metrics in the Prometheus text format. */
    byte[] text() {
        gauges.values().forEach(each -> others.metricSnapshot(each.build()));
        counters.values().forEach(each -> others.metricSnapshot(each.build()));
        histograms.values().forEach(each -> others.metricSnapshot(each.build()));
        ByteArrayOutputStream text = new ByteArrayOutputStream(64 << 10);
        try {
            PrometheusTextFormatWriter.create().write(text, others.build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        text.writeBytes(written.toString().getBytes(StandardCharsets.UTF_8));
        return text.toByteArray();
    }
}
