package dev.store.raft;

/** Scales the limits on counts and sizes, which are stated for the default heap of 512 MiB, to the heap of this process. */
public final class HeapScale {
    /** The highest factor, which keeps every scaled limit within an {@code int}. */
    public static final int MAX_FACTOR = 1_000;

    private static final long DEFAULT_HEAP_BYTES = 512L << 20;
    private static final int FACTOR = factor(Runtime.getRuntime().maxMemory());
    private static final int DIVISOR = divisor(Runtime.getRuntime().maxMemory());

    private HeapScale() {}

    /** How many default heaps fit into this one; at least 1. */
    public static int factor() {
        return FACTOR;
    }

    static int factor(long heapBytes) {
        // Some collectors report a little less than -Xmx.
        long heaps = (heapBytes / (DEFAULT_HEAP_BYTES / 8) + 1) / 8;
        return Math.clamp(heaps, 1, MAX_FACTOR);
    }

    /** By how much this heap divides buffers and caches; 1 for the default heap and larger ones. */
    public static int divisor() {
        return DIVISOR;
    }

    /** The free part of a heap shrinks faster than the heap, because an idle member needs the same memory in each. */
    static int divisor(long heapBytes) {
        long mebibytes = heapBytes >> 20;
        if (mebibytes >= 448) {
            return 1;
        }
        if (mebibytes >= 224) {
            return 2;
        }
        return mebibytes >= 168 ? 4 : 8;
    }

    /** By how much this heap divides the limits of large requests. Half the default heap has always served them in full. */
    public static int limitDivisor() {
        return DIVISOR <= 2 ? 1 : DIVISOR;
    }

    /** The size of each of the two large caches, of records and of configuration contents. */
    public static long cacheBytes() {
        return Runtime.getRuntime().maxMemory() / 8 / DIVISOR;
    }

    /** The limit for this heap, given the one for the default heap. */
    public static int of(int defaultLimit) {
        return Math.multiplyExact(defaultLimit, FACTOR);
    }
}
