package dev.store.server.core.records;

/**
 * The share of the heap that a view may need for its records, and what it does need, as it estimates it. What it can do
 * without, such as contents that may be read from the keyspace, is not counted here.
 */
public final class ViewMemory {
    private final String of;
    private final long maxBytes;
    private volatile long heldBytes;

    /** @param of what it is for, in the plural */
    public ViewMemory(String of, long maxBytes) {
        this.of = of;
        this.maxBytes = maxBytes;
    }

    /** A part of the heap of this process. */
    public static ViewMemory part(String of, int divisor) {
        return new ViewMemory(of, Runtime.getRuntime().maxMemory() / divisor);
    }

    /** What it is for. */
    public String of() {
        return of;
    }

    /** Bytes from which on no record is added. */
    public long maxBytes() {
        return maxBytes;
    }

    /** Bytes that the records need. */
    public long heldBytes() {
        return heldBytes;
    }

    /** Is told by the view, after each change. */
    public void holds(long bytes) {
        heldBytes = bytes;
    }

    boolean isFull() {
        return heldBytes >= maxBytes;
    }
}
