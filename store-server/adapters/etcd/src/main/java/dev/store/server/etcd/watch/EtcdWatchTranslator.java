package dev.store.server.etcd.watch;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeySpan;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.watch.WatchSpec;
import dev.store.server.etcd.protocol.EtcdErrors;
import dev.store.server.etcd.protocol.KeySelection;
import dev.store.server.etcd.v3.WatchCreateRequest;
import dev.store.server.etcd.v3.WatchCreateRequest.FilterType;
import java.time.Duration;

/**
 * Translates etcd's {@code WatchCreateRequest} into a specification for the watch hub, the component that delivers key
 * changes to watchers.
 */
final class EtcdWatchTranslator {
    /**
     * The idle time after which a watch with {@code progress_notify} gets a notification. etcd's default is ten
     * minutes. Kubernetes depends on these notifications, and recommends five seconds.
     */
    static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

    private EtcdWatchTranslator() {}

    static WatchSpec of(WatchCreateRequest create) {
        if (create.getStartRevision() < 0) {
            throw EtcdErrors.compacted();
        }
        if (KeySelection.isEmpty(create.getKey(), create.getRangeEnd())) {
            throw EtcdErrors.plain("mvcc: watcher range is empty");
        }
        return new WatchSpec(
                range(create),
                create.getStartRevision(),
                !create.getFiltersList().contains(FilterType.NOPUT),
                !create.getFiltersList().contains(FilterType.NODELETE),
                create.getPrevKv(),
                create.getFragment(),
                false,
                create.getProgressNotify() ? PROGRESS_INTERVAL : Duration.ZERO,
                EtcdEventEncoder.ENCODING);
    }

    /** In a watch, unlike in a range, an empty key means the first key. */
    private static KeyRange range(WatchCreateRequest create) {
        if (!create.getKey().isEmpty()) {
            return KeySelection.range(create.getKey(), create.getRangeEnd());
        }
        ByteString first = ByteString.copyFrom(new byte[] {0});
        ByteString end = create.getRangeEnd();
        if (end.isEmpty()) {
            return KeySelection.range(first, end);
        }
        KeySpan.Builder span = KeySpan.newBuilder();
        if (!end.equals(first)) {
            span.setEnd(end);
        }
        return Requests.range(
                ScopedKey.DEFAULT_NAMESPACE,
                KeySelector.newBuilder().setSpan(span).build());
    }
}
