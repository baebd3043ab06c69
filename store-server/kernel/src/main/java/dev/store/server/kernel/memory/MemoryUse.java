package dev.store.server.kernel.memory;

/**
 * The usage and limit of one memory budget of a member.
 *
 * @param of what the memory is used for, as a plural noun
 * @param heldBytes the estimated usage
 * @param maxBytes the limit
 */
public record MemoryUse(String of, long heldBytes, long maxBytes) {
    boolean isFull() {
        return heldBytes >= maxBytes;
    }

    /** Whether usage is above 80 %, so that an operator should act before requests are rejected. */
    boolean isNearlyFull() {
        return heldBytes > maxBytes / 5 * 4;
    }

    @Override
    public String toString() {
        return "memory for " + of + ": " + (heldBytes >> 20) + " of " + (maxBytes >> 20) + " MiB";
    }
}
