package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KeyValue;
import java.util.Objects;

/**
 * One MVCC version of a key: its value and metadata, without the key itself. It corresponds to etcd's {@code KeyValue}.
 *
 * @param value the value
 * @param createRevision the revision at which the key was created
 * @param modRevision the revision of the last put
 * @param version the number of puts since creation, starting at 1
 * @param leaseId the attached lease; 0 for none
 * @param createdAtMs the leader's timestamp of the creation, in ms since 1970
 * @param modifiedAtMs the leader's timestamp of the last put, in ms since 1970
 * @param modifiedBy the principal of the last put; empty for an anonymous caller
 * @param importRevision the revision at which an import wrote this record, whose other revisions and version are then those of
 *     another system; otherwise 0
 */
public record KeyRecord(
        ByteString value,
        long createRevision,
        long modRevision,
        long version,
        long leaseId,
        long createdAtMs,
        long modifiedAtMs,
        String modifiedBy,
        long importRevision) {

    public KeyRecord {
        Objects.requireNonNull(value, "value");
        Objects.requireNonNull(modifiedBy, "modifiedBy");
    }

    /** Returns a copy with an empty value. */
    public KeyRecord withoutValue() {
        return new KeyRecord(
                ByteString.EMPTY,
                createRevision,
                modRevision,
                version,
                leaseId,
                createdAtMs,
                modifiedAtMs,
                modifiedBy,
                importRevision);
    }

    /** The position of this record in the history. Storage must use this, and not {@link #modRevision}. */
    public long writeRevision() {
        return importRevision == 0 ? modRevision : importRevision;
    }

    /** The record as a watch event shows it. Clients order events and resume by the mod revision, so it is that of the write. */
    public KeyRecord inEvent() {
        return importRevision == 0
                ? this
                : new KeyRecord(
                        value,
                        createRevision,
                        importRevision,
                        version,
                        leaseId,
                        createdAtMs,
                        modifiedAtMs,
                        modifiedBy,
                        importRevision);
    }

    /** Converts this record to its API message. */
    public KeyValue toKeyValue(ByteString key, boolean withValue) {
        KeyValue.Builder entry = KeyValue.newBuilder()
                .setKey(key)
                .setCreateRevision(createRevision)
                .setModRevision(modRevision)
                .setVersion(version)
                .setLeaseId(leaseId)
                .setCreatedAtMs(createdAtMs)
                .setModifiedAtMs(modifiedAtMs)
                .setModifiedBy(modifiedBy);
        if (importRevision != 0) {
            entry.setImportRevision(importRevision);
        }
        if (withValue) {
            entry.setValue(value);
        }
        return entry.build();
    }
}
