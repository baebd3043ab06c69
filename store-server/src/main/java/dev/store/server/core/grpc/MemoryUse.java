package dev.store.server.core.grpc;

/**
 * How much of its share of a member's memory something takes.
 *
 * @param of what it is for, in the plural
 * @param heldBytes bytes that it takes, by estimate
 * @param maxBytes bytes that it may take
 */
public record MemoryUse(String of, long heldBytes, long maxBytes) {
    boolean isFull() {
        return heldBytes >= maxBytes;
    }

    /** Whether somebody should do something before anything is refused. */
    boolean isShort() {
        return heldBytes > maxBytes / 5 * 4;
    }

    @Override
    public String toString() {
        return "memory for " + of + ": " + (heldBytes >> 20) + " of " + (maxBytes >> 20) + " MiB";
    }
}
