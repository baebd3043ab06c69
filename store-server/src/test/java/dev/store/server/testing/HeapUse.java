package dev.store.server.testing;

import java.util.Arrays;

/** How much of the heap something takes. */
public final class HeapUse {
    /** What earlier tests of this JVM left behind is freed at any time, and spoils the round in which that happens. */
    private static final int ROUNDS = 5;

    private HeapUse() {}

    /** The bytes that {@code drop} frees of what {@code fill} has made: the median of several rounds. */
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
