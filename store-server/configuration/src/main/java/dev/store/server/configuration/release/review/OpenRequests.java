package dev.store.server.configuration.release.review;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.Put;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ChangeRequestRecord;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.records.RecordChange;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.kernel.records.ViewMemory;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The in-memory view of the change requests that wait for a decision, which the metrics report. */
public final class OpenRequests implements RecordView {
    private record Id(String namespace, ByteString key) {}

    /** It refuses no write, because the open requests of a namespace are limited, and each takes only a few bytes here. */
    private final ViewMemory memory = new ViewMemory("open change requests", 1 << 20);

    /** The time of each submission, in ms since 1970. */
    private volatile Map<Id, Long> submitted = new ConcurrentHashMap<>();

    /** Used only by the feed thread. */
    private Map<Id, Long> loading = new ConcurrentHashMap<>();

    public void measure(MetricsCollector metrics, long nowMs) {
        Map<Id, Long> open = submitted;
        long oldestMs = open.values().stream().min(Long::compare).orElse(nowMs);
        metrics.gauge("store_config_open_requests", "Number of change requests that wait for a decision.", open.size())
                .gauge(
                        "store_config_oldest_open_request_seconds",
                        "Age of the oldest change request that waits for a decision; 0 if there is none.",
                        Math.max(0, nowMs - oldestMs) / 1_000);
    }

    @Override
    public Set<RecordKind> kinds() {
        return Set.of(RecordKind.CHANGE_REQUEST);
    }

    @Override
    public void loading() {
        loading = new ConcurrentHashMap<>();
    }

    @Override
    public void load(String namespace, RecordKind kind, ByteString key, KeyRecord present) {
        update(loading, new Id(namespace, key), present);
    }

    @Override
    public void loaded(long revision) {
        submitted = loading;
    }

    @Override
    public ViewMemory memory() {
        return memory;
    }

    @Override
    public boolean needsMemory(String namespace, RecordKind kind, Put put) {
        return false;
    }

    @Override
    public void apply(long revision, List<RecordChange> changes) {
        changes.forEach(change -> update(submitted, new Id(change.namespace(), change.key()), change.current()));
    }

    private static void update(Map<Id, Long> open, Id id, @Nullable KeyRecord row) {
        if (row != null
                && StoredRequest.parse(ChangeRequestRecord.parser(), row.value())
                                .getRequest()
                                .getState()
                        == ChangeRequest.State.STATE_OPEN) {
            open.put(id, row.createdAtMs());
        } else {
            open.remove(id);
        }
    }
}
