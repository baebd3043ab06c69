package dev.store.server.testing;

import java.util.Arrays;

/** Measures the heap usage of a data structure. */
public final class HeapUse {
    /**
     * Garbage from earlier tests in this JVM can be freed at any time, which distorts the round in which that happens.
     */
    private static final int ROUNDS = 5;

    private HeapUse() {}

    /** The bytes that {@code drop} frees of what {@code fill} has allocated, as the median of several rounds. */
    public static long freed(Runnable fill, Runnable drop) {
        long[] freed = new long[ROUNDS];
        for (int i = 0; i < ROUNDS; i++) {
            fill.run();
            long with = used();
            drop.run();
            freed[i] = with - used();
            if (i == ROUNDS / 2) {
                // A majority of rounds that agree fixes the median, and each further round costs four full collections.
                Arrays.sort(freed, 0, i + 1);
                if (freed[i] - freed[0] <= freed[0] / 100) {
                    return freed[i / 2];
                }
            }
        }
        Arrays.sort(freed);
        return freed[ROUNDS / 2];
    }

    private static long used() {
        System.gc();
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
