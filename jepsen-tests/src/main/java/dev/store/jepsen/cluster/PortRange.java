package dev.store.jepsen.cluster;

import java.util.function.IntPredicate;

/** Allocates the ports of a range in rotation, so that a port is not used again until all others have been tried. */
final class PortRange {
    static final int FIRST = 12_000;
    /** Below Linux's ephemeral ports, which start at 32768, and below the ports of the console's tests. */
    static final int LAST = 31_999;

    /** Failsafe numbers its forks across modules: two Maven threads with two forks each give the numbers 1 to 4. */
    private static final int FORKS = 4;

    private final int first;
    private final int last;
    private int next;

    /** @param offset where in the range the allocation starts; any number */
    PortRange(int first, int last, int offset) {
        this.first = first;
        this.last = last;
        this.next = first + Math.floorMod(offset, last - first + 1);
    }

    /** The range of one test JVM, so that it cannot take the port of a node that another JVM is about to restart. */
    static PortRange ofFork(int fork, int offset) {
        int size = (LAST - FIRST + 1) / FORKS;
        int first = FIRST + size * Math.floorMod(fork - 1, FORKS);
        return new PortRange(first, first + size - 1, offset);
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
