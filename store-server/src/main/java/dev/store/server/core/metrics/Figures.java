package dev.store.server.core.metrics;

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
 * The figures of one moment. A name is used with the same help and the same names of labels each time. Values of labels are of a
 * few kinds that are known beforehand: never names of keys, services or users.
 */
public final class Figures {
    private final Map<String, GaugeSnapshot.Builder> gauges = new LinkedHashMap<>();
    private final Map<String, CounterSnapshot.Builder> counters = new LinkedHashMap<>();
    private final Map<String, HistogramSnapshot.Builder> histograms = new LinkedHashMap<>();
    private final MetricSnapshots.Builder others = MetricSnapshots.builder();
    private final StringBuilder written = new StringBuilder();

    Figures() {}

    /**
     * Adds a value that goes up and down.
     *
     * @param labels names and values by turns
     */
    public Figures gauge(String name, String help, double value, String... labels) {
        gauges.computeIfAbsent(name, first -> GaugeSnapshot.builder().name(name).help(help))
                .dataPoint(GaugeDataPointSnapshot.builder()
                        .value(value)
                        .labels(Labels.of(labels))
                        .build());
        return this;
    }

    /** The same for a whole number. */
    public Figures gauge(String name, String help, long value, String... labels) {
        return gauge(name, help, (double) value, labels);
    }

    /** The same for what is so or not. */
    public Figures gauge(String name, String help, boolean value, String... labels) {
        return gauge(name, help, value ? 1L : 0, labels);
    }

    /**
     * Adds words about the node as labels.
     *
     * @param name without {@code _info}, which is added
     */
    Figures info(String name, String help, String... labels) {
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
     * Adds a value that only rises.
     *
     * @param name without {@code _total}, which is added
     */
    public Figures counter(String name, String help, long value, String... labels) {
        counters.computeIfAbsent(
                        name, first -> CounterSnapshot.builder().name(name).help(help))
                .dataPoint(CounterDataPointSnapshot.builder()
                        .value((double) value)
                        .labels(Labels.of(labels))
                        .build());
        return this;
    }

    /**
     * Adds values that were counted by their size.
     *
     * @param ends upper ends of the ranges, the last of which is infinite
     * @param counts how many values lie in each range
     * @param sum of all values
     */
    Figures histogram(String name, String help, double[] ends, long[] counts, double sum, String... labels) {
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

    /** Adds what the library knows of the process. */
    void add(MetricSnapshots known) {
        for (MetricSnapshot each : known) {
            others.metricSnapshot(each);
        }
    }

    /** Adds lines that are in Prometheus' text form already, with names that nothing else has. */
    public void asWritten(String lines) {
        written.append(lines);
    }

    /** All in Prometheus' text form. */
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
