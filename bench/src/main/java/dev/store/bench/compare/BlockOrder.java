package dev.store.bench.compare;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Alternates the order of the systems from one repetition ("block") of a comparison to the next: A B C, then C B A, and
 * so on. Drift over time, such as the machine's temperature or a neighbour's load, then favours no system.
 */
public final class BlockOrder {
    private BlockOrder() {}

    /** Returns the order in a block. Blocks are numbered from 1. */
    public static <T> List<T> of(List<T> systems, int block) {
        List<T> order = new ArrayList<>(systems);
        if (block % 2 == 0) {
            Collections.reverse(order);
        }
        return order;
    }
}
