package dev.store.bench.compare;

import java.util.Locale;

/** The kind of load under which a sample was taken. */
enum Phase {
    /** The first ten seconds of a fresh cluster. */
    COLD("cold, first 10 s"),
    /** Closed loop: each client starts its next operation when the previous one has completed. */
    FULL("maximum rate"),
    /**
     * Open loop: operations start on a schedule, at half the slowest system's throughput or at the workload's fixed
     * rate.
     */
    STEADY("steady rate"),
    /** A one-time event. */
    ONCE("once");

    private final String title;

    Phase(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    /** Returns the JSON value. */
    String key() {
        return name().toLowerCase(Locale.ROOT);
    }
}
