package dev.store.server.configuration.content.secret;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.Put;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.KeyringRecord;
import dev.store.server.kernel.records.RecordChange;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.kernel.records.ViewMemory;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** The in-memory view of the one record that holds the encrypted data keys. */
public final class KeyringView implements RecordView {
    /** @param modRevision 0 if no secret has been published yet */
    record Stored(List<ByteString> wrappedKeys, long modRevision) {}

    static final Stored NONE = new Stored(List.of(), 0);

    private final ViewMemory memory = new ViewMemory("keys of secrets", 1 << 20);
    private volatile Stored current = NONE;

    /** Used only by the feed thread. */
    private Stored loading = NONE;

    Stored stored() {
        return current;
    }

    @Override
    public Set<RecordKind> kinds() {
        return Set.of(RecordKind.KEYRING);
    }

    @Override
    public void loading() {
        loading = NONE;
    }

    @Override
    public void load(String namespace, RecordKind kind, ByteString key, KeyRecord present) {
        loading = parse(present);
    }

    @Override
    public void loaded(long revision) {
        current = loading;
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
        for (RecordChange change : changes) {
            current = parse(Objects.requireNonNull(change.current(), "the keyring is never removed"));
        }
    }

    static Stored parse(KeyRecord row) {
        try {
            return new Stored(KeyringRecord.parseFrom(row.value()).getWrappedKeysList(), row.modRevision());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the keyring cannot be parsed", e);
        }
    }
}
