package dev.store.server.kernel.records;

/**
 * The memory budget of one in-memory view of records: its limit and its estimated usage. Caches that the view can drop,
 * such as contents that can be read from the keyspace again, are not counted.
 */
public final class ViewMemory {
    private static final long UNKNOWN = Long.MIN_VALUE;

    private final String of;
    private final long maxBytes;
    private volatile long heldBytes;
    private volatile long spareBytes = UNKNOWN;

    /**
     * @param of what the memory is used for, as a plural noun
     */
    public ViewMemory(String of, long maxBytes) {
        this.of = of;
        this.maxBytes = maxBytes;
    }

    /** Creates a budget of the heap size divided by {@code divisor}. */
    public static ViewMemory part(String of, int divisor) {
        return new ViewMemory(of, Runtime.getRuntime().maxMemory() / divisor);
    }

    /** What the memory is used for. */
    public String of() {
        return of;
    }

    /** The limit at which no more records are added. */
    public long maxBytes() {
        return maxBytes;
    }

    /** The estimated size of the records. */
    public long heldBytes() {
        return heldBytes;
    }

    /** Sets the usage. The view calls this after each change. */
    public void setHeldBytes(long bytes) {
        heldBytes = bytes;
    }

    /** Sets how much of the member's overall budget is unused. */
    public void setSpareBytes(long bytes) {
        spareBytes = bytes;
    }

    /** The room for a cache that gives way to records and calls. Only the service view has one. */
    public long cacheBytes() {
        return Math.max(maxBytes / 10, spareBytes);
    }

    /** The room for more records, within this budget and the overall one. */
    public long freeBytes() {
        return Math.min(maxBytes - heldBytes, spareBytes == UNKNOWN ? maxBytes : spareBytes);
    }

    boolean isFull() {
        return heldBytes >= maxBytes;
    }
}
