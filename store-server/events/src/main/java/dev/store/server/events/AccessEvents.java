package dev.store.server.events;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventAction;
import dev.store.api.v1.EventKind;
import dev.store.raft.v1.AccessModeRecord;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.raft.v1.AccessUserRecord;
import java.util.List;

/** Decodes the records of access control into events. It copies names and roles, and never a hash. */
final class AccessEvents {
    private AccessEvents() {}

    static ChangeEvent.Builder user(StoredChange change) throws InvalidProtocolBufferException {
        return withRoles(
                change, "user", AccessUserRecord.parseFrom(change.value()).getRolesList());
    }

    static ChangeEvent.Builder token(StoredChange change) throws InvalidProtocolBufferException {
        return withRoles(
                change, "token", AccessTokenRecord.parseFrom(change.value()).getRolesList());
    }

    static ChangeEvent.Builder mode(StoredChange change) throws InvalidProtocolBufferException {
        AccessMode mode = change.isDelete()
                ? AccessMode.ACCESS_MODE_OFF
                : AccessModeRecord.parseFrom(change.value()).getMode();
        return change.event(EventKind.EVENT_KIND_ACCESS, "")
                .setAction(EventAction.EVENT_ACTION_UPDATED)
                .setPart("mode")
                .setAccess(ChangeEvent.AccessDetails.newBuilder().setMode(mode));
    }

    /** The event of a record whose key is its name. */
    static ChangeEvent.Builder named(StoredChange change, String part) {
        return change.event(EventKind.EVENT_KIND_ACCESS, change.parts(1).get(0))
                .setPart(part)
                .setAccess(ChangeEvent.AccessDetails.getDefaultInstance());
    }

    private static ChangeEvent.Builder withRoles(StoredChange change, String part, List<String> roles) {
        return named(change, part)
                .setAccess(ChangeEvent.AccessDetails.newBuilder().addAllRoles(change.isDelete() ? List.of() : roles));
    }
}
