package dev.store.bench.stats;

/** Measures the live heap of a Java process: the objects that survive a garbage collection. */
public final class LiveHeap {
    private static final String TOTAL = "Total";

    private LiveHeap() {}

    /** Returns the size of all live objects. This triggers a full collection, which pauses the process. */
    public static long bytes(long pid) {
        return total(histogram(pid));
    }

    /** Returns the class histogram of all live objects. This also triggers a full collection. */
    public static String histogram(long pid) {
        return Jcmd.run(pid, "GC.class_histogram");
    }

    /** Parses the last number of the histogram's summary line, such as {@code Total 1234 56789}. */
    public static long total(String histogram) {
        return histogram
                .lines()
                .filter(line -> line.startsWith(TOTAL))
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the class histogram has no total: " + histogram));
    }
}
