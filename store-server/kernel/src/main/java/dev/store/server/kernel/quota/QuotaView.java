package dev.store.server.kernel.quota;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.Put;
import dev.store.api.v1.Quota;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.QuotaRecord;
import dev.store.server.kernel.records.RecordChange;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.kernel.records.ViewMemory;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The in-memory view of all namespace quotas. */
public final class QuotaView implements RecordView {
    private static final int RECORD_BYTES = 500;

    private final ViewMemory memory = ViewMemory.part("namespaces with limits", 100);
    private Map<String, Quota> all = new TreeMap<>();
    private @Nullable Quotas enforcer;

    /** Passes the current quotas, and every later change, to the enforcer. */
    public synchronized void attach(Quotas quotas) {
        enforcer = quotas;
        quotas.limit(Map.copyOf(all));
    }

    @Override
    public Set<RecordKind> kinds() {
        return Set.of(RecordKind.QUOTA);
    }

    @Override
    public synchronized void loading() {
        all = new TreeMap<>();
    }

    @Override
    public synchronized void load(String namespace, RecordKind kind, ByteString key, KeyRecord present) {
        take(key, present);
    }

    @Override
    public void loaded(long revision) {
        changed();
    }

    @Override
    public ViewMemory memory() {
        return memory;
    }

    @Override
    public synchronized boolean needsMemory(String namespace, RecordKind kind, Put put) {
        return !all.containsKey(name(put.getKey()));
    }

    @Override
    public void apply(long revision, List<RecordChange> changes) {
        synchronized (this) {
            changes.forEach(change -> take(change.key(), change.current()));
        }
        changed();
    }

    private void take(ByteString key, @Nullable KeyRecord record) {
        if (record == null) {
            all.remove(name(key));
            return;
        }
        try {
            all.put(name(key), QuotaRecord.parseFrom(record.value()).getQuota());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the quota of namespace " + name(key) + " cannot be parsed", e);
        }
    }

    private synchronized void changed() {
        memory.setHeldBytes((long) all.size() * RECORD_BYTES);
        if (enforcer != null) {
            enforcer.limit(Map.copyOf(all));
        }
    }

    private static String name(ByteString key) {
        return RecordKey.parts(key, 1).get(0);
    }
}
