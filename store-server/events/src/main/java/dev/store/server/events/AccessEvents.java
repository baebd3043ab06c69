package dev.store.server.events;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventAction;
import dev.store.api.v1.EventKind;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Quota;
import dev.store.raft.v1.AccessModeRecord;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.raft.v1.AccessUserRecord;
import dev.store.raft.v1.QuotaRecord;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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

    static ChangeEvent.Builder role(StoredChange change) throws InvalidProtocolBufferException {
        if (change.isDelete()) {
            return named(change, "role");
        }
        Set<String> before = permissions(change.previous());
        Set<String> now = permissions(change.value());
        return named(change, "role")
                .setSummary(Stream.concat(
                                Sets.difference(now, before).stream().map(permission -> "+" + permission),
                                Sets.difference(before, now).stream().map(permission -> "-" + permission))
                        .collect(Collectors.joining(", ")));
    }

    /** Each action of each grant of a role, such as "read keys shop/* in prod". */
    private static Set<String> permissions(ByteString role) throws InvalidProtocolBufferException {
        Set<String> permissions = new LinkedHashSet<>();
        for (Grant grant : AccessRoleRecord.parseFrom(role).getGrantsList()) {
            KeySelector names = grant.getNames();
            String resource = EventSummary.words(grant.getKind().getValueDescriptor())
                    + switch (names.getKindCase()) {
                        case KEY -> " " + names.getKey().toStringUtf8();
                        case PREFIX -> " " + names.getPrefix().toStringUtf8() + "*";
                        case SPAN ->
                            " " + names.getSpan().getStart().toStringUtf8() + ".."
                                    + names.getSpan().getEnd().toStringUtf8();
                        case KIND_NOT_SET -> "";
                    }
                    + (grant.getNamespace().isEmpty() ? "" : " in " + grant.getNamespace());
            grant.getActionsList()
                    .forEach(action ->
                            permissions.add(EventSummary.words(action.getValueDescriptor()) + " " + resource));
        }
        return permissions;
    }

    static ChangeEvent.Builder quota(StoredChange change) throws InvalidProtocolBufferException {
        Quota before = QuotaRecord.parseFrom(change.previous()).getQuota();
        return named(change, "quota")
                .setSummary(FieldChanges.of(
                        before, QuotaRecord.parseFrom(change.value()).getQuota()));
    }

    /** Returns null unless the record announces the deletion of its namespace. */
    static ChangeEvent.@Nullable Builder namespace(StoredChange change) {
        return change.isDelete() && change.key().size() > 1 ? named(change, "namespace") : null;
    }

    /** The event of a record whose key is its name. */
    private static ChangeEvent.Builder named(StoredChange change, String part) {
        return change.event(EventKind.EVENT_KIND_ACCESS, change.parts(1).get(0))
                .setPart(part)
                .setAccess(ChangeEvent.AccessDetails.getDefaultInstance());
    }

    private static ChangeEvent.Builder withRoles(StoredChange change, String part, List<String> roles) {
        return named(change, part)
                .setAccess(ChangeEvent.AccessDetails.newBuilder().addAllRoles(change.isDelete() ? List.of() : roles));
    }
}
