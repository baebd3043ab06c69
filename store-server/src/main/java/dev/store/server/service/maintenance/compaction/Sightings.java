package dev.store.server.service.maintenance.compaction;

import java.time.Duration;
import java.util.ArrayDeque;

/**
 * Records which revision was current when, by this process's monotonic clock.
 *
 * <p>Revision timestamps never decrease. After a leader whose clock was a month ahead, all revisions of the next month
 * have the same timestamp and would never age. These observations are not affected by clock jumps.
 */
final class Sightings {
    /** So many within the time asked for: what is found is late by at most this part of it. */
    private static final int PARTS = 64;

    private final long ageNanos;
    private final ArrayDeque<Sighting> seen = new ArrayDeque<>();
    private long old;

    private record Sighting(long revision, long atNanos) {}

    /** @param age how long ago the revision asked for was current */
    Sightings(Duration age) {
        this.ageNanos = age.toNanos();
    }

    /**
     * Notes the revision that is current now.
     *
     * @return the youngest revision known to have been current so long ago or longer; 0 if none is
     */
    long look(long revision, long nowNanos) {
        if (seen.isEmpty() || nowNanos - seen.getLast().atNanos >= ageNanos / PARTS) {
            seen.addLast(new Sighting(revision, nowNanos));
        }
        while (!seen.isEmpty() && nowNanos - seen.getFirst().atNanos >= ageNanos) {
            old = seen.removeFirst().revision;
        }
        return old;
    }
}
