package dev.store.bench.fleet;

import dev.store.bench.compare.MedianRange;
import java.util.Locale;

/** The rows of the result table, in order. */
enum Row {
    COLD_CONNECTION("CPU time for each of the first 1,000 connections, ms", Kind.COST),
    WARM_CONNECTION("CPU time for each of the next 1,000 connections, ms", Kind.COST),
    ADMITTED("applications that came up", Kind.COUNT),
    START_TIME("all are up, s", Kind.COST),
    START_CPU("start: CPU time of all nodes, s", Kind.GROWING),
    STEADY_CPU("steady CPU of all nodes, % of a core", Kind.GROWING),
    MEMORY("largest node, MiB", Kind.COST),
    ADDED_MEMORY("memory added to all nodes, MiB", Kind.GROWING),
    CONFIGURATION_TIME("configuration reaches all, ms", Kind.COST),
    CONFIGURATION_CPU("configuration: CPU time of all nodes, ms", Kind.COST),
    DEPLOYMENT_TIME("deployment of the large service, s", Kind.COST),
    DEPLOYMENT_CPU("deployment: CPU time of all nodes, s", Kind.COST),
    EXPIRED("without a fault: healthy instances expired", Kind.FAILURES),
    OVERLOAD_ADMITTED("overload: applications admitted", Kind.COUNT),
    OVERLOAD_REFUSED("overload: applications not admitted", Kind.COUNT),
    OVERLOAD_EXPIRED("overload: registered instances expired", Kind.FAILURES),
    OVERLOAD_STATUS("overload: status requests unanswered", Kind.FAILURES),
    OVERLOAD_RECOVERY("overload: recovered after the surplus left, s", Kind.COST),
    FAILOVER_TIME("leader killed: all subscriptions back, s", Kind.COST),
    FAILOVER_BYTES("leader killed: sent to applications, MB", Kind.COST),
    FAILOVER_CONFIGURATION("leader killed: all have the next configuration, s", Kind.COST),
    FAILOVER_EXPIRED("leader killed: healthy instances expired", Kind.FAILURES),
    RESTART_TIME("all nodes restarted: all subscriptions back, s", Kind.COST),
    RESTART_BYTES("all nodes restarted: sent to applications, MB", Kind.COST),
    RESTART_CONFIGURATION("all nodes restarted: all have the next configuration, s", Kind.COST),
    RESTART_CPU("all nodes restarted: CPU time of all nodes, s", Kind.GROWING),
    RESTART_CONNECTIONS("all nodes restarted: connections for each application", Kind.COST),
    RESTART_HANDSHAKES("all nodes restarted: TLS handshakes for each application", Kind.COST),
    RESTART_TIMEOUTS("all nodes restarted: calls that timed out", Kind.COUNT),
    RESTART_EXPIRED("all nodes restarted: healthy instances expired", Kind.FAILURES),
    UNRENEWED("after a fault: instances without a successful heartbeat", Kind.FAILURES),
    GENERATOR_START_CPU("generator: CPU time of the start, s", Kind.COST),
    GENERATOR_RESTART_CPU("generator: CPU time of the restart, s", Kind.COST),
    GENERATOR_STEADY_CPU("generator: steady CPU, % of a core", Kind.COST),
    GENERATOR_LAG("generator: longest lag, s", Kind.COST);

    /** The value of a measurement that was given up. */
    static final double TIMED_OUT = Double.POSITIVE_INFINITY;

    /** How the values of a row are summarized. */
    enum Kind {
        /** The median. */
        COUNT,
        /** The worst round. Anything but 0 fails the benchmark. */
        FAILURES,
        /** The median, and its factor to etcd's. */
        COST,
        /** A cost whose growth with the size of the fleet is shown too. */
        GROWING
    }

    final String label;
    final Kind kind;

    Row(String label, Kind kind) {
        this.label = label;
        this.kind = kind;
    }

    String format(double value) {
        if (value == TIMED_OUT) {
            return "timed out";
        }
        return kind == Kind.COUNT || kind == Kind.FAILURES
                ? String.format(Locale.ROOT, "%,.0f", value)
                : MedianRange.shorten(value);
    }
}
