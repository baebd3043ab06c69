package dev.store.raft.watch;

import dev.store.api.Limits;
import dev.store.api.v1.WatchCreate;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.request.Requests;
import java.time.Duration;

/** Validates a client's request to create a watch, and converts it to a {@link WatchSpec}. */
public final class WatchRequests {
    private WatchRequests() {}

    /** Returns the specification of the requested watch, or throws {@code INVALID_ARGUMENT} or {@code TOO_LARGE}. */
    public static WatchSpec parse(String namespace, WatchCreate create) {
        KeyRange range = Requests.range(namespace, create.getKeys());
        Requests.nonNegative("watch_id", create.getWatchId());
        Requests.nonNegative("start_revision", create.getStartRevision());
        if (create.getSnapshot() && create.getStartRevision() != 0) {
            throw Requests.invalid(
                    "start_revision: " + create.getStartRevision() + " (expected: 0 together with snapshot)");
        }
        if (create.getNoPut() && create.getNoDelete()) {
            throw Requests.invalid(
                    "no_delete: true (expected: false together with no_put, the watch would see nothing)");
        }
        if (create.getProgressIntervalMs() != 0) {
            Requests.between(
                    "progress_interval_ms",
                    create.getProgressIntervalMs(),
                    Limits.PROGRESS_INTERVAL_MIN.toMillis(),
                    Limits.PROGRESS_INTERVAL_MAX.toMillis());
        }
        return new WatchSpec(
                range,
                create.getStartRevision(),
                !create.getNoPut(),
                !create.getNoDelete(),
                create.getPrevious(),
                create.getFragment(),
                create.getSnapshot(),
                Duration.ofMillis(create.getProgressIntervalMs()),
                EventEncoding.STORE);
    }
}
