package dev.store.jepsen.run;

/**
 * The background load of a run: initial data and idle clients, in addition to the workload.
 *
 * @param keys the number of keys
 * @param stateBytes the total size of their values
 * @param clients the number of additional clients, each with its own connection and watch
 */
public record BackgroundLoad(long keys, long stateBytes, int clients) {
    /** An empty cluster with only the workload's clients. */
    public static final BackgroundLoad NONE = new BackgroundLoad(0, 0, 0);

    private static final long MAX_VALUE_BYTES = 1024 * 1024;

    public BackgroundLoad {
        if (keys < 0 || stateBytes < 0 || clients < 0) {
            throw new IllegalArgumentException("--keys, --state-bytes, --clients: " + keys + ", " + stateBytes + ", "
                    + clients + " (expected: >= 0)");
        }
        if (stateBytes > keys * MAX_VALUE_BYTES) {
            throw new IllegalArgumentException(
                    "--state-bytes: " + stateBytes + " (expected: at most 1 MiB for each of " + keys + " keys)");
        }
    }

    /** Whether the cluster starts with data. */
    public boolean hasState() {
        return keys > 0;
    }

    /** Whether there is neither initial data nor an additional client. */
    public boolean isNone() {
        return equals(NONE);
    }

    @Override
    public String toString() {
        return "--keys " + keys + " --state-bytes " + stateBytes + " --clients " + clients;
    }
}
