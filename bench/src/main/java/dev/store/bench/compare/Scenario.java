package dev.store.bench.compare;

import dev.store.bench.stats.Measurement;
import dev.store.bench.stats.ProcessStats;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** A sequence of workloads on one fresh cluster, and the rows that it adds to the summary. */
public enum Scenario {
    /** A few writes per second, which is typical of a configuration store, followed by an idle period. */
    LOW_RATE {
        @Override
        void run(Trial trial) {
            IdleWaiter.pause(AFTER_READY);
            long puts = 10 * trial.interval().toSeconds();
            Measurement slow = trial.sequentialPuts(puts, Duration.ofMillis(100));
            trial.record(
                    "10 puts/s, from 10 s after ready: p50, ms", slow.latency().p50() / 1e3);
            trial.record(
                    "10 puts/s, from 10 s after ready: p99, ms", slow.latency().p99() / 1e3);
            // A JVM compiles its periodic jobs during the first half minute.
            IdleWaiter.pause(trial.warmUp().dividedBy(2));
            ProcessStats idle = trial.idle();
            trial.record(
                    "idle: CPU of three nodes, % of a core",
                    idle.cpuMicros() / 10.0 / trial.interval().toMillis());
            trial.record("idle: memory per node, MiB", idle.residentBytes() / MEBIBYTE);
            trial.record("idle: memory per node without mapped files, MiB", trial.anonymousBytes() / MEBIBYTE);
        }
    },
    /** One client that sends each put as soon as the previous one has completed. */
    SEQUENTIAL {
        @Override
        void run(Trial trial) {
            IdleWaiter.pause(AFTER_READY);
            Measurement first = trial.sequentialPuts(1_000, Duration.ZERO);
            trial.record("first 1,000 sequential puts: p50, ms", first.latency().p50() / 1e3);

            trial.sequentialPuts(2_000, Duration.ZERO);
            Measurement later = trial.sequentialPuts(4_000, Duration.ZERO);
            trial.record(
                    "sequential puts 3,000 to 7,000: p50, ms", later.latency().p50() / 1e3);
            trial.record("sequential puts 3,000 to 7,000: CPU per put, ms", later.serverMicrosPerOp() / 1e3);
            Measurement direct = trial.sequentialPutsAtLeader(2_000);
            trial.record(
                    "sequential puts 7,000 to 9,000, at the leader: p50, ms",
                    direct.latency().p50() / 1e3);
        }
    },
    /** Many clients, and then the workloads in which a few clients wait for each other. */
    LOAD {
        @Override
        void run(Trial trial) {
            recordPuts(trial, "64 clients", trial.load("put@64/9", trial.warmUp()));
            Measurement crowd = trial.load("put@1000/99", trial.interval());
            recordPuts(trial, "1,000 clients", crowd);
            trial.record("1,000 clients: memory per node, MiB", crowd.server().residentBytes() / MEBIBYTE);
            trial.record("1,000 clients: memory per node without mapped files, MiB", trial.anonymousBytes() / MEBIBYTE);

            Measurement gets = trial.load("get@64/9", trial.warmUp().dividedBy(3));
            trial.record("64 clients: linearizable gets/s", gets.perSecond());
            Duration brief = trial.interval().dividedBy(2);
            Measurement push = trial.load("config-push@100/9", brief);
            trial.record("configuration push to 100 subscribers: versions/s", push.perSecond());
            trial.record(
                    "8 clients, a lock each: grants/s",
                    trial.load("lock@8", brief).perSecond());
            trial.record(
                    "8 clients, one lock: hand-overs/s",
                    trial.load("lock-contended@8", brief).perSecond());
        }
    },
    /**
     * What ZooKeeper's clients do, first on the fresh cluster and then after the warm-up. A client has a session of its
     * own, unless the row says otherwise.
     */
    ZNODES {
        @Override
        void run(Trial trial) {
            IdleWaiter.pause(AFTER_READY);
            Measurement first = trial.sequentialPuts(500, Duration.ZERO);
            trial.record("cold, 1 client: p50 of setData, ms", first.latency().p50() / 1e3);
            trial.record(
                    "cold, 64 clients: setData/s",
                    trial.load("put@64/64", Duration.ZERO).perSecond());

            Measurement writes = trial.load("put@64/64", trial.warmUp());
            trial.record("64 clients: setData/s", writes.perSecond());
            trial.record("64 clients: p99 of setData, ms", writes.latency().p99() / 1e3);
            trial.record("64 clients: CPU per setData, µs", writes.serverMicrosPerOp());
            trial.record("64 clients: memory per node, MiB", writes.server().residentBytes() / MEBIBYTE);
            Measurement alone = trial.sequentialPuts(500, Duration.ZERO);
            trial.record("1 client: p50 of setData, ms", alone.latency().p50() / 1e3);

            Duration brief = trial.interval().dividedBy(2);
            trial.record(
                    "64 clients on 6 sessions: setData/s",
                    trial.load("put@64/6", brief).perSecond());
            trial.record(
                    "64 clients: getData/s",
                    trial.load("get-serializable@64/64", brief).perSecond());
            trial.record(
                    "64 clients: sync and getData/s",
                    trial.load("get@64/64", brief).perSecond());
            Measurement events = trial.load("watch@64/64", brief);
            trial.record("64 watchers, 64 writing sessions: events/s", events.eventsPerSecond());
            Measurement push = trial.load("config-push@64/1", brief);
            trial.record(
                    "64 watchers, 1 writer: p50 until all have the event, ms",
                    push.latency().p50() / 1e3);
            trial.record(
                    "64 clients, a lock each: grants/s",
                    trial.load("lock@64/64", brief).perSecond());
            Measurement contended = trial.load("lock-contended@64/64", brief);
            trial.record("64 clients, one lock: hand-overs/s", contended.perSecond());
        }

        // Fewer than in the other scenarios, because the creation of the znodes would warm the cluster up.
        @Override
        int keys() {
            return 10_000;
        }
    };

    /** The usual number of distinct keys. */
    static final int KEYS = 100_000;

    /** The time that a new cluster gets to finish its start before the first put. */
    private static final Duration AFTER_READY = Duration.ofSeconds(10);

    private static final double MEBIBYTE = 1 << 20;

    abstract void run(Trial trial);

    /** Returns the number of distinct keys. */
    int keys() {
        return KEYS;
    }

    private static void recordPuts(Trial trial, String clients, Measurement puts) {
        trial.record(clients + ": puts/s", puts.perSecond());
        trial.record(clients + ": p99, ms", puts.latency().p99() / 1e3);
        trial.record(clients + ": CPU per put, µs", puts.serverMicrosPerOp());
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the scenario with this name on the command line. */
    public static Scenario of(String label) {
        return Arrays.stream(values())
                .filter(scenario -> scenario.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("scenario: \"" + label + "\" (expected: one of "
                        + Arrays.stream(values()).map(Scenario::label).collect(Collectors.joining(", ")) + ")"));
    }
}
