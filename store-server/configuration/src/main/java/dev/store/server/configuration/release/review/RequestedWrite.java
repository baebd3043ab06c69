package dev.store.server.configuration.release.review;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigSchemaChange;
import dev.store.api.v1.ReviewChange;
import dev.store.api.v1.ReviewTarget;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigRequests;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.model.StaleRequests;
import dev.store.server.configuration.release.ConfigWrites;
import dev.store.server.configuration.release.OptimisticTxnRunner.Change;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The write that a change request holds, with the properties that all kinds of writes share.
 *
 * @param request the message that is set in the change
 * @param targets the entries or groups that the write changes; not validated
 */
record RequestedWrite(ReviewChange change, Message request, List<ConfigKey> targets) {
    static RequestedWrite of(ReviewChange change) {
        List<ConfigKey> targets = switch (change.getWriteCase()) {
            case PUBLISH ->
                change.getPublish().getDraftsList().stream()
                        .map(ConfigDraft::getKey)
                        .toList();
            case DELETE ->
                change.getDelete().getDeletionsList().stream()
                        .map(ConfigDeletion::getKey)
                        .toList();
            case PURGE -> List.of(change.getPurge().getKey());
            case ROLLBACK -> List.of(change.getRollback().getKey());
            case START_GRAY ->
                List.of(
                        change.getStartGray().hasDraft()
                                ? change.getStartGray().getDraft().getKey()
                                : change.getStartGray().getKey());
            case PROMOTE_GRAY -> List.of(change.getPromoteGray().getKey());
            case SET_SCHEMA ->
                key(change.getSetSchema().getGroup(), change.getSetSchema().getName());
            case DELETE_SCHEMA ->
                key(
                        change.getDeleteSchema().getGroup(),
                        change.getDeleteSchema().getName());
            case SET_RETENTION ->
                key(
                        change.getSetRetention().getGroup(),
                        change.getSetRetention().getName());
            case APPLY -> keys(change.getApply());
            case WRITE_NOT_SET -> throw noWrite();
        };
        return new RequestedWrite(
                change, (Message) change.getAllFields().values().iterator().next(), targets);
    }

    private static List<ConfigKey> key(String group, String name) {
        return List.of(ConfigKey.newBuilder().setGroup(group).setName(name).build());
    }

    private static List<ConfigKey> keys(ConfigApplyRequest release) {
        List<ConfigKey> keys = new ArrayList<>();
        release.getDraftsList().forEach(draft -> keys.add(draft.getKey()));
        release.getDeletionsList().forEach(deletion -> keys.add(deletion.getKey()));
        release.getSchemasList().forEach(schema -> keys.addAll(key(schema.getGroup(), schema.getName())));
        return keys;
    }

    /** The targets as a request lists them, without their base versions. */
    List<ReviewTarget> reviewTargets() {
        int firstSchema = targets.size() - change.getApply().getSchemasCount();
        return IntStream.range(0, targets.size())
                .mapToObj(i -> ReviewTarget.newBuilder()
                        .setGroup(targets.get(i).getGroup())
                        .setName(targets.get(i).getName())
                        .setSchema(i >= firstSchema)
                        .build())
                .toList();
    }

    /** The kind of request that would change only this target. */
    String kindOf(ReviewTarget target) {
        return StaleRequests.kindOf(kind(), target);
    }

    /** The schema that the write attaches to a target; empty if it attaches none. */
    ByteString schema(EntryName target) {
        return change.getApply().getSchemasList().stream()
                .filter(schema -> schema.getGroup().equals(target.group())
                        && schema.getName().equals(target.name()))
                .map(ConfigSchemaChange::getSchema)
                .findFirst()
                .orElse(change.getSetSchema().getSchema());
    }

    /** Whether both writes make the same change, whatever their authors and comments. */
    boolean isSameChange(RequestedWrite other) {
        return withoutAttribution().equals(other.withoutAttribution());
    }

    private Message withoutAttribution() {
        Message.Builder rest = request.toBuilder();
        Stream.of("author", "comment", "operation", "namespace")
                .map(request.getDescriptorForType()::findFieldByName)
                .filter(Objects::nonNull)
                .forEach(rest::clearField);
        return rest.build();
    }

    private static StoreException noWrite() {
        return ConfigRequests.invalid("change", "", "a write, such as publish");
    }

    /** The action that a kind of request needs on each target. */
    static AccessAction action(String kind) {
        return StaleRequests.baseRecord(kind) == RecordKind.CONFIG && !kind.equals("purge")
                ? AccessAction.ACCESS_ACTION_WRITE
                : AccessAction.ACCESS_ACTION_MANAGE;
    }

    /** A step of a plan has the kind of the single write that would make the same change, if there is one. */
    String kind() {
        ConfigApplyRequest step = change.getApply();
        if (change.hasApply() && step.getDraftsCount() == targets.size()) {
            return "publish";
        }
        if (change.hasApply() && step.getDeletionsCount() == targets.size()) {
            return "delete";
        }
        if (change.hasApply() && targets.size() == 1) {
            return step.getSchemas(0).getSchema().isEmpty() ? "delete_schema" : "set_schema";
        }
        return change.getWriteCase().name().toLowerCase(Locale.ROOT);
    }

    /** The method that makes this write directly, if that is an administrative action. */
    Optional<MethodDescriptor<?, ?>> adminMethod() {
        return switch (change.getWriteCase()) {
            case PURGE -> Optional.of(ConfigGrpc.getPurgeMethod());
            case SET_SCHEMA -> Optional.of(ConfigGrpc.getSetSchemaMethod());
            case DELETE_SCHEMA -> Optional.of(ConfigGrpc.getDeleteSchemaMethod());
            case SET_RETENTION -> Optional.of(ConfigGrpc.getSetRetentionMethod());
            case PUBLISH, DELETE, ROLLBACK, START_GRAY, PROMOTE_GRAY, APPLY, WRITE_NOT_SET -> Optional.empty();
        };
    }

    /** The request with its namespace, which a change may leave empty. */
    Message requestIn(String namespace) {
        return request.toBuilder()
                .setField(request.getDescriptorForType().findFieldByName("namespace"), namespace)
                .build();
    }

    /** The value of a string field; empty if this kind of write has no such field. */
    String text(String name) {
        var field = request.getDescriptorForType().findFieldByName(name);
        return field == null ? "" : (String) request.getField(field);
    }

    /** The harms that the write may do. */
    List<String> allow() {
        var field = request.getDescriptorForType().findFieldByName("allow");
        return field == null
                ? List.of()
                : ((List<?>) request.getField(field))
                        .stream().map(String.class::cast).toList();
    }

    /** The new content of entries. */
    List<ConfigDraft> drafts() {
        if (change.hasApply()) {
            return change.getApply().getDraftsList();
        }
        return change.getStartGray().hasDraft()
                ? List.of(change.getStartGray().getDraft())
                : change.getPublish().getDraftsList();
    }

    /** The entries that the write deletes. */
    List<ConfigDeletion> deletions() {
        var field = request.getDescriptorForType().findFieldByName("deletions");
        return field == null
                ? List.of()
                : ((List<?>) request.getField(field))
                        .stream().map(ConfigDeletion.class::cast).toList();
    }

    /** Whether an entry is secret, or becomes secret through this write. */
    boolean isSecret(ConfigKeyspaceReader stored, EntryName name) {
        return stored.find(name).filter(ConfigRecord::getSecret).isPresent()
                || drafts().stream()
                        .anyMatch(draft -> draft.getSecret() && draft.getKey().equals(name.toKey()));
    }

    /** Rejects the fields that make no sense in a change request. */
    void validate(String namespace) {
        if (!text("namespace").isEmpty() && !text("namespace").equals(namespace)) {
            throw ConfigRequests.invalid("namespace of the change", text("namespace"), "empty, or " + namespace);
        }
        if (change.getPublish().getDryRun()
                || change.getSetSchema().getDryRun()
                || change.getPurge().getDryRun()) {
            throw ConfigRequests.invalid("dry_run", "true", "false in a change request");
        }
        if (!EmergencyOverride.reason(request).isEmpty()) {
            throw ConfigRequests.invalid(
                    "override_reason", EmergencyOverride.reason(request), "none in a change request");
        }
    }

    /** Validates the write, and prepares it on behalf of its requester or its approver. */
    Change<?> prepare(ConfigWrites writes, Caller caller) {
        return switch (change.getWriteCase()) {
            case PUBLISH -> writes.publish(caller, change.getPublish());
            case DELETE -> writes.delete(caller, change.getDelete());
            case PURGE -> writes.purge(caller, change.getPurge());
            case ROLLBACK -> writes.rollback(caller, change.getRollback());
            case START_GRAY -> writes.startGray(caller, change.getStartGray());
            case PROMOTE_GRAY -> writes.promoteGray(caller, change.getPromoteGray());
            case SET_SCHEMA -> writes.setSchema(caller, change.getSetSchema());
            case DELETE_SCHEMA -> writes.deleteSchema(caller, change.getDeleteSchema());
            case SET_RETENTION -> writes.setRetention(caller, change.getSetRetention());
            case APPLY -> writes.apply(caller, change.getApply());
            case WRITE_NOT_SET -> throw noWrite();
        };
    }
}
