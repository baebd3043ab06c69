package dev.store.server.keys.setup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.SetupChange;
import dev.store.api.v1.SetupItem;
import dev.store.api.v1.SetupKind;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import java.util.List;

/** One kind of item of the setup: its records, its permissions and its rules. Each item is one record. */
public interface SetupPart {
    /** Stands for all namespaces, now and later. Only a grant for all of them covers it. */
    String ALL_NAMESPACES = "*";

    SetupKind kind();

    RecordKind recordKind();

    default ByteString key(ItemId id) {
        return RecordKey.of(recordKind(), id.name());
    }

    /** The item that a record of a namespace holds, in its canonical form. */
    SetupItem item(String namespace, ByteString key, ByteString value) throws InvalidProtocolBufferException;

    /** Validates an item, and returns the one form that all items with the same meaning have. */
    SetupItem canonical(SetupItem wanted);

    /** Whether an item has only defaults, and so means the same as none. */
    default boolean isBlank(SetupItem item) {
        return false;
    }

    /** A stored item in the form that also fits other regions. */
    default SetupItem exported(SetupItem stored) {
        return stored;
    }

    /**
     * Fails unless the caller may read an item.
     *
     * @param name empty for all items of the namespace
     */
    default void requireRead(PermissionSet permissions, String namespace, String name) {
        permissions.require(RequiredPermission.of(AccessKind.ACCESS_KIND_ACCESS, AccessAction.ACCESS_ACTION_READ));
    }

    /** The permissions of the call that makes the same change directly. */
    default List<RequiredPermission> toMake(SetupChange change) {
        return List.of(RequiredPermission.of(AccessKind.ACCESS_KIND_ACCESS, AccessAction.ACCESS_ACTION_WRITE));
    }

    /** Adds this kind's changes in one namespace to their transaction, or fails if they break a rule. It may block. */
    void write(SetupDraft draft, List<SetupChange> changes);
}
