package dev.store.server.service.backup;

/**
 * The name of a snapshot's manifest, which is written after the snapshot's parts.
 *
 * @param index the last log entry in the state
 * @param timeMs when the state had been copied
 */
record SnapshotName(long index, long timeMs, long revision, long parts) {

    String name() {
        return "snapshot-" + index + "-" + timeMs + "-" + revision + "-" + parts;
    }

    /** The start of the names of all parts. */
    String partPrefix() {
        return "part-" + index + "-" + timeMs + "-";
    }
}
