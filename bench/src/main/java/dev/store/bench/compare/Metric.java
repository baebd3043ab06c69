package dev.store.bench.compare;

import java.util.Locale;

/** A measured quantity of a {@link Sample}. */
enum Metric {
    /** Operations per second, or events per second for watch workloads. */
    PER_SECOND("per second", true),
    /** CPU time of all nodes per operation or event, in microseconds. */
    SERVER_CPU("server µs/op", false),
    /** CPU time of the load generator per operation or event, in microseconds. */
    CLIENT_CPU("client µs/op", false),
    P50("p50 ms", false),
    P99("p99 ms", false),
    P999("p99.9 ms", false),
    /** Time from the start of the release of a contended lock until the next client holds it. */
    HAND_OVER_P50("hand-over p50 ms", false),
    HAND_OVER_P99("hand-over p99 ms", false),
    /** Bytes that all nodes wrote to disk per operation. */
    DISK("disk B/op", false),
    /** Resident memory of the largest node in MiB. */
    RESIDENT("RSS MiB", false),
    /** Duration of a one-time event. */
    MILLIS("ms", false),
    /** Percentage of operations that failed. */
    ERRORS("errors %", false),
    /**
     * Cores used by processes other than the nodes and the load generator. A high value makes the sample unreliable.
     */
    OTHERS("other cores", false);

    private final String title;
    private final boolean higherIsBetter;

    Metric(String title, boolean higherIsBetter) {
        this.title = title;
        this.higherIsBetter = higherIsBetter;
    }

    /** Returns the column title, with the unit. */
    String title() {
        return title;
    }

    boolean higherIsBetter() {
        return higherIsBetter;
    }

    /** Returns the JSON field name. */
    String key() {
        return name().toLowerCase(Locale.ROOT);
    }
}
