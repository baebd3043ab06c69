package dev.store.bench.load;

/**
 * The parameters of a workload's operations.
 *
 * @param keySpace the number of distinct keys
 * @param sequential whether keys are used in order instead of at random
 * @param keyBytes the size of a key
 * @param valueBytes the size of a value
 * @param load the number of keys to preload, starting with the first
 * @param limit the maximum number of keys per range read
 * @param serializable whether range reads are serializable instead of linearizable
 * @param txnOps the number of operations per transaction, half of them puts
 * @param exactlyOnce whether puts carry an operation id
 * @param watchers the number of watches
 * @param watchersPerStream the number of watches per stream
 */
public record LoadSettings(
        long keySpace,
        boolean sequential,
        int keyBytes,
        int valueBytes,
        long load,
        int limit,
        boolean serializable,
        int txnOps,
        boolean exactlyOnce,
        int watchers,
        int watchersPerStream) {

    public LoadSettings {
        check("key-space", keySpace, 1, 1L << 40);
        check("key-size", keyBytes, 1, 4096);
        check("value-size", valueBytes, 0, 1 << 20);
        check("load", load, 0, keySpace);
        check("limit", limit, 1, 10_000);
        check("txn-ops", txnOps, 1, 127);
        check("watchers", watchers, 0, 1_000_000);
        check("watchers-per-stream", watchersPerStream, 1, 1_000);
        if (keyBytes < 6 && keySpace > 1L << (8 * keyBytes)) {
            throw new IllegalArgumentException("key-space: " + keySpace + " (expected: at most "
                    + (1L << (8 * keyBytes)) + " with keys of " + keyBytes + " bytes)");
        }
    }

    /** Returns settings with random 8-byte keys and 100 watches per stream. */
    public static LoadSettings standard(long keySpace, int valueBytes, int watchers) {
        return new LoadSettings(keySpace, false, 8, valueBytes, 0, 1_000, false, 10, false, watchers, 100);
    }

    /** Like {@link #standard}, but with Store's maximum number of watches per stream. */
    public static LoadSettings idle(long keySpace, int valueBytes, int watchers) {
        return new LoadSettings(keySpace, false, 8, valueBytes, 0, 1_000, false, 10, false, watchers, 1_000);
    }

    /** Returns a copy with sequential keys. */
    public LoadSettings inOrder() {
        return new LoadSettings(
                keySpace,
                true,
                keyBytes,
                valueBytes,
                load,
                limit,
                serializable,
                txnOps,
                exactlyOnce,
                watchers,
                watchersPerStream);
    }

    private static void check(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: " + min + " to " + max + ")");
        }
    }
}
