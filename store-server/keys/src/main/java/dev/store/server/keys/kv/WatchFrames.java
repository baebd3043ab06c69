package dev.store.server.keys.kv;

import dev.store.api.v1.WatchCanceled;
import dev.store.api.v1.WatchCreated;
import dev.store.api.v1.WatchLagging;
import dev.store.api.v1.WatchResponse;
import dev.store.raft.watch.WatchOutput;
import dev.store.server.keys.watch.WatchFrame;

/** Converts watcher output to wire frames. */
final class WatchFrames {
    private WatchFrames() {}

    static WatchFrame of(long watchId, WatchOutput output) {
        WatchResponse.Builder head =
                WatchResponse.newBuilder().setWatchId(watchId).setRevision(output.revision());
        switch (output) {
            case WatchOutput.Events events -> {
                return WatchFrame.of(
                        head.setFragment(events.fragment()).build(),
                        events.events().asField(WatchResponse.EVENTS_FIELD_NUMBER));
            }
            case WatchOutput.SnapshotEntries snapshot -> {
                return WatchFrame.of(
                        head.build(), snapshot.entries().asField(WatchResponse.SNAPSHOT_ENTRIES_FIELD_NUMBER));
            }
            case WatchOutput.Created created ->
                head.setCreated(WatchCreated.newBuilder().setStartRevision(created.startRevision()));
            case WatchOutput.SnapshotComplete _ -> head.setSnapshotComplete(true);
            case WatchOutput.Progress _ -> head.setProgress(true);
            case WatchOutput.Lagging lagging ->
                head.setLagging(WatchLagging.newBuilder()
                        .setBehindRevision(lagging.revision())
                        .setCurrentRevision(lagging.currentRevision()));
            case WatchOutput.Canceled canceled ->
                head.setCanceled(WatchCanceled.newBuilder()
                        .setReason(canceled.code().name())
                        .setMessage(canceled.message())
                        .setCompactRevision(canceled.compactRevision()));
        }
        return WatchFrame.of(head.build());
    }
}
