package dev.store.harness;

import java.util.function.IntPredicate;

/** Allocates the ports of a range in rotation, so that a port is not used again until all others have been tried. */
final class PortRange {
    static final int FIRST = 12_000;
    /** Below Linux's ephemeral ports, which start at 32768, and below the ports that store-testing reserves. */
    static final int LAST = 31_999;

    /** The number of JVMs that can each have a part of the ports to themselves. */
    static final int PARTS = 8;

    private final int first;
    private final int last;
    private int next;

    /** @param offset where in the range the allocation starts; any number */
    PortRange(int first, int last, int offset) {
        this.first = first;
        this.last = last;
        this.next = first + Math.floorMod(offset, last - first + 1);
    }

    /**
     * Returns the first part of the ports that no other JVM has claimed, or all ports if every part is claimed. A JVM
     * then cannot take the port of a node that another JVM is about to restart.
     *
     * @param claim tries to hold a port for the life of this JVM; the first port of a part stands for the whole part
     */
    static PortRange unclaimed(IntPredicate claim, int offset) {
        int size = (LAST - FIRST + 1) / PARTS;
        for (int first = FIRST; first < LAST; first += size) {
            if (claim.test(first)) {
                return new PortRange(first + 1, first + size - 1, offset);
            }
        }
        return new PortRange(FIRST, LAST, offset);
    }

    boolean contains(int port) {
        return port >= first && port <= last;
    }

    /** Allocates consecutive free ports, and returns the first. */
    synchronized int take(int count, IntPredicate isFree) {
        int found = 0;
        for (int tried = 0; tried < last - first + count; tried++) {
            if (next > last) {
                next = first;
                found = 0;
            }
            found = isFree.test(next++) ? found + 1 : 0;
            if (found == count) {
                return next - count;
            }
        }
        throw new HarnessException("cannot find " + count + " consecutive free ports from " + first + " to " + last);
    }
}
