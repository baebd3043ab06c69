package dev.store.bench.compare;

import java.util.Locale;

/** A measured quantity of a {@link Sample}. */
enum Metric {
    /** Operations per second, or events per second for watch workloads. */
    PER_SECOND("per second"),
    /** CPU time of all nodes per operation or event, in microseconds. */
    SERVER_CPU("server µs/op"),
    /** CPU time of the load generator per operation or event, in microseconds. */
    CLIENT_CPU("client µs/op"),
    P50("p50 ms"),
    P99("p99 ms"),
    P999("p99.9 ms"),
    /** Time from the start of the release of a contended lock until the next client holds it. */
    HAND_OVER_P50("hand-over p50 ms"),
    HAND_OVER_P99("hand-over p99 ms"),
    /** Bytes that all nodes wrote to disk per operation. */
    DISK("disk B/op"),
    /** Resident memory of the largest node in MiB. */
    RESIDENT("RSS MiB"),
    /** Duration of a one-time event. */
    MILLIS("ms"),
    /** Percentage of operations that failed. */
    ERRORS("errors %"),
    /**
     * Cores used by processes other than the nodes and the load generator. A high value makes the sample unreliable.
     */
    OTHERS("other cores");

    private final String title;

    Metric(String title) {
        this.title = title;
    }

    /** Returns the column title, with the unit. */
    String title() {
        return title;
    }

    /** Returns the JSON field name. */
    String key() {
        return name().toLowerCase(Locale.ROOT);
    }
}
