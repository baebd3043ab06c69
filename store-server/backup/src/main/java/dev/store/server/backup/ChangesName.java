package dev.store.server.backup;

/**
 * The name of an object with a range of the log. The range is empty if the object only records that nothing has changed.
 *
 * @param timeMs every write that was acknowledged by this time is at or before {@code last}; 0 unless the object ends an upload
 * @param revision the revision after {@code last}; 0 if the time is 0
 * @param bytes the size in a listing, which is not a part of the name
 */
record ChangesName(long first, long last, long timeMs, long revision, long bytes) {

    boolean isEmpty() {
        return last < first;
    }

    Mark mark() {
        return new Mark(last, timeMs, revision, true);
    }

    String name() {
        return "changes-" + first + "-" + last + "-" + timeMs + "-" + revision;
    }
}
