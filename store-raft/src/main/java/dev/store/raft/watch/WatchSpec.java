package dev.store.raft.watch;

import dev.store.raft.keyspace.KeyRange;
import java.time.Duration;
import java.util.Objects;

/**
 * The parameters of a watch.
 *
 * @param range the keys to watch
 * @param startRevision the first revision, inclusive; 0 for the one after the current revision
 * @param puts whether to deliver PUT events
 * @param deletes whether to deliver DELETE events
 * @param previous whether events include the previous key-value pair
 * @param fragment whether one revision may be split over several outputs
 * @param snapshot whether the current key-value pairs are delivered first
 * @param progressInterval the idle time after which a progress notification is sent; zero for never
 * @param encoding the wire format of the events
 */
public record WatchSpec(
        KeyRange range,
        long startRevision,
        boolean puts,
        boolean deletes,
        boolean previous,
        boolean fragment,
        boolean snapshot,
        Duration progressInterval,
        EventEncoding encoding) {

    public WatchSpec {
        Objects.requireNonNull(range, "range");
        Objects.requireNonNull(progressInterval, "progressInterval");
        Objects.requireNonNull(encoding, "encoding");
        if (startRevision < 0) {
            throw new IllegalArgumentException("startRevision: " + startRevision + " (expected: >= 0)");
        }
        if (snapshot && startRevision != 0) {
            throw new IllegalArgumentException(
                    "startRevision: " + startRevision + " (expected: 0 together with snapshot)");
        }
    }
}
