package dev.store.server.backup;

import java.util.Comparator;

/**
 * A point of the log whose time and revision the name of an object records.
 *
 * @param upload whether it includes every write that was acknowledged by its time, which a snapshot does not promise
 */
record Mark(long index, long timeMs, long revision, boolean upload) {

    static final Comparator<Mark> LOG_ORDER = Comparator.comparingLong(Mark::index)
            .thenComparingLong(Mark::timeMs)
            .thenComparing(Mark::upload);

    boolean isBefore(Mark other) {
        return LOG_ORDER.compare(this, other) < 0;
    }
}
