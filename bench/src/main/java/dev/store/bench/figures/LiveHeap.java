package dev.store.bench.figures;

/** What a Java process holds in its heap, without what the next collection would free. */
public final class LiveHeap {
    private static final String TOTAL = "Total";

    private LiveHeap() {}

    /** Bytes of all objects that are in use. Collects the garbage of the process, which stands still meanwhile. */
    public static long bytes(long pid) {
        return total(Jcmd.run(pid, "GC.class_histogram"));
    }

    /** The last number of the line that adds all classes up: {@code Total 1234 56789}. */
    static long total(String histogram) {
        return histogram
                .lines()
                .filter(line -> line.startsWith(TOTAL))
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no classes are listed: " + histogram));
    }
}
