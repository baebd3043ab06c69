package dev.store.bench.workload;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** A type of workload on which systems are compared. */
public enum WorkloadType {
    /** Puts of random keys. */
    PUT(Stage.WRITES, SizeUnit.CLIENTS, 0),
    /** Puts of sequential keys. */
    PUT_SEQUENTIAL(Stage.WRITES, SizeUnit.CLIENTS, 0),
    /** Linearizable gets, without recent writes. */
    GET(Stage.READS, SizeUnit.CLIENTS, 0),
    /** Serializable gets, without recent writes. */
    GET_SERIALIZABLE(Stage.READS, SizeUnit.CLIENTS, 0),
    /** Linearizable reads of 1,000 consecutive keys. */
    RANGE(Stage.READS, SizeUnit.CLIENTS, 0),
    /** Linearizable gets after the puts of the stage. */
    GET_AFTER_WRITES(Stage.WRITES, SizeUnit.CLIENTS, 0),
    /** Serializable gets after the puts of the stage. */
    GET_SERIALIZABLE_AFTER_WRITES(Stage.WRITES, SizeUnit.CLIENTS, 0),
    /** Transactions with one comparison and ten puts and gets. */
    TXN(Stage.WRITES, SizeUnit.CLIENTS, 0),
    /** Many watchers of one key, which is written as fast as all of them receive the events. */
    WATCH(Stage.WRITES, SizeUnit.WATCHERS, 1_000),
    /** Many watchers of one key, which is written at a fixed rate. */
    WATCH_DELAY(Stage.WRITES, SizeUnit.WATCHERS, 1_000),
    /**
     * One publisher of a configuration entry, and subscribers with a stream each. A publication completes when all
     * subscribers have received it.
     */
    CONFIG_PUSH(Stage.WRITES, SizeUnit.WATCHERS, 100),
    /** Clients with a stream each repeatedly create and cancel a watch. */
    WATCH_CREATE(Stage.WRITES, SizeUnit.CLIENTS, 0),
    /** Puts of random keys, while many watchers watch a key that is never written. */
    PUT_IDLE_WATCHES(Stage.WRITES, SizeUnit.WATCHERS, 100_000),
    /** Each client locks and unlocks its own lock. */
    LOCK(Stage.WRITES, SizeUnit.CLIENTS, 8),
    /** All clients contend for one lock, and the hand-over is timed. */
    LOCK_CONTENDED(Stage.WRITES, SizeUnit.CLIENTS, 8),
    /** Each operation registers an instance under a new lease, and deregisters it. */
    REGISTER(Stage.WRITES, SizeUnit.CLIENTS, 0),
    /** Keepalives, each on a new stream. */
    KEEPALIVE(Stage.WRITES, SizeUnit.CLIENTS, 0),
    /** Keepalives on one long-lived stream per client. */
    KEEPALIVE_STREAM(Stage.WRITES, SizeUnit.CLIENTS, 0),
    /** Grants of leases that outlive the run. */
    LEASE_GRANT(Stage.WRITES, SizeUnit.CLIENTS, 0),
    /** One client reads all keys in order, in pages of 10,000. Each page is one operation. */
    READ_PAGES(Stage.FILLED, SizeUnit.KEYS, 1_000_000),
    /** Puts of random keys into a preloaded keyspace. */
    PUT_KEYS(Stage.FILLED, SizeUnit.KEYS, 1_000_000),
    /** The time from the expiry of many leases, with one key each, until all keys are deleted. */
    EXPIRY(Stage.EVENT, SizeUnit.LEASES, 10_000),
    /**
     * The time from SIGKILL of the leader to the first acknowledged put of a client that retries with a short timeout.
     */
    RECOVERY_POLLING(Stage.EVENT, SizeUnit.CLIENTS, 1),
    /** The time from SIGKILL of the leader to the acknowledgement of a put that was sent right after the signal. */
    RECOVERY_BLOCKING(Stage.EVENT, SizeUnit.CLIENTS, 1),
    /** The time from starting all processes on a preloaded keyspace to the first serializable read. */
    STARTUP(Stage.EVENT, SizeUnit.KEYS, 100_000),
    /** The resident memory of the largest node, when idle with the given number of keys. */
    MEMORY(Stage.EVENT, SizeUnit.KEYS, 100_000),
    /**
     * The resident memory of the largest node, with no keys and the given number of watchers of one key, 100 per
     * stream.
     */
    MEMORY_WATCHED(Stage.EVENT, SizeUnit.WATCHERS, 10_000);

    private final Stage stage;
    private final SizeUnit sizeUnit;
    private final int defaultSize;

    WorkloadType(Stage stage, SizeUnit sizeUnit, int defaultSize) {
        this.stage = stage;
        this.sizeUnit = sizeUnit;
        this.defaultSize = defaultSize;
    }

    /** The unit of a job's size. */
    public enum SizeUnit {
        CLIENTS,
        WATCHERS,
        LEASES,
        KEYS;

        /** Returns the plural noun, as in "64 clients". */
        public String plural() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the stage in which the workload is measured. */
    public Stage stage() {
        return stage;
    }

    /** Returns the unit of the workload's size. */
    public SizeUnit sizeUnit() {
        return sizeUnit;
    }

    /** Returns the default size, or 0 if the run's number of clients is the default. */
    public int defaultSize() {
        return defaultSize;
    }

    /** Returns the name used on the command line and in results. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns whether the results count and time the watchers' events instead of the operations. */
    public boolean countsEvents() {
        return this == WATCH || this == WATCH_DELAY || this == CONFIG_PUSH;
    }

    /** Returns the workload type with this label. */
    public static WorkloadType of(String label) {
        return Arrays.stream(values())
                .filter(work -> work.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("workload: \"" + label + "\" (expected: one of "
                        + Arrays.stream(values()).map(WorkloadType::label).collect(Collectors.joining(", ")) + ")"));
    }
}
