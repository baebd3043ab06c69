package dev.store.server.backup;

import java.util.stream.LongStream;
import java.util.stream.Stream;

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

    Mark mark() {
        return new Mark(index, timeMs, revision, false);
    }

    /** The names of the manifest and of all parts. */
    Stream<String> objects() {
        return Stream.concat(Stream.of(name()), LongStream.range(0, parts).mapToObj(number -> partPrefix() + number));
    }

    /** The start of the names of all parts. */
    String partPrefix() {
        return "part-" + index + "-" + timeMs + "-";
    }
}
