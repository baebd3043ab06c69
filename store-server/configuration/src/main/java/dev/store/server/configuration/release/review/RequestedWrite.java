package dev.store.server.configuration.release.review;

import com.google.protobuf.Message;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ReviewChange;
import dev.store.api.v1.ReviewTarget;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.StaleRequests;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ChangeSet;
import dev.store.server.configuration.release.ChangeSets;
import dev.store.server.configuration.release.DraftFormats;
import dev.store.server.configuration.release.Edit;
import dev.store.server.configuration.release.EmergencyOverride;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/** The write that a change request holds: the request as it is stored, and its change set. */
record RequestedWrite(ReviewChange change, ChangeSet changes) {
    /** Fails if the write is malformed. */
    static RequestedWrite of(String namespace, ReviewChange change) {
        return new RequestedWrite(
                change,
                switch (change.getWriteCase()) {
                    case PUBLISH -> ChangeSets.publish(namespace, change.getPublish());
                    case DELETE -> ChangeSets.delete(namespace, change.getDelete());
                    case PURGE -> ChangeSets.purge(namespace, change.getPurge());
                    case ROLLBACK -> ChangeSets.rollback(namespace, change.getRollback());
                    case START_GRAY -> ChangeSets.startGray(namespace, change.getStartGray());
                    case PROMOTE_GRAY -> ChangeSets.promoteGray(namespace, change.getPromoteGray());
                    case ABORT_GRAY -> ChangeSets.abortGray(namespace, change.getAbortGray());
                    case SET_SCHEMA -> ChangeSets.setSchema(namespace, change.getSetSchema());
                    case DELETE_SCHEMA -> ChangeSets.deleteSchema(namespace, change.getDeleteSchema());
                    case SET_RETENTION -> ChangeSets.setRetention(namespace, change.getSetRetention());
                    case APPLY -> ChangeSets.apply(namespace, change.getApply());
                    case WRITE_NOT_SET -> throw ConfigRequests.invalid("change", "", "a write, such as publish");
                });
    }

    List<Edit> edits() {
        return changes.edits();
    }

    /** The targets as a request lists them, in the order of the edits and without their base versions. */
    List<ReviewTarget> reviewTargets() {
        return edits().stream()
                .map(edit -> ReviewTarget.newBuilder()
                        .setGroup(edit.name().group())
                        .setName(edit.name().name())
                        .setSchema(change.hasApply() && edit.isSchema())
                        .build())
                .toList();
    }

    /** The kind of request that would change only this target. */
    String kindOf(ReviewTarget target) {
        return StaleRequests.kindOf(kind(), target);
    }

    /** Whether both writes make the same change, whatever their authors and comments. */
    boolean isSameChange(RequestedWrite other) {
        return edits().equals(other.edits())
                && changes.allowed().equals(other.changes.allowed())
                && changes.options().equals(other.changes.options())
                && Objects.equals(changes.step(), other.changes.step());
    }

    /** The action that a kind of request needs on each target. */
    static AccessAction action(String kind) {
        return StaleRequests.baseRecord(kind) == RecordKind.CONFIG && !kind.equals("purge")
                ? AccessAction.ACCESS_ACTION_WRITE
                : AccessAction.ACCESS_ACTION_MANAGE;
    }

    /** A step of a plan has the kind of the single write that would make the same change, if there is one. */
    String kind() {
        if (change.hasApply() && edits().stream().allMatch(Edit.Put.class::isInstance)) {
            return "publish";
        } else if (change.hasApply() && edits().stream().allMatch(Edit.Delete.class::isInstance)) {
            return "delete";
        } else if (edits().size() == 1 && edits().getFirst().isSchema()) {
            return edits().getFirst() instanceof Edit.Attach ? "set_schema" : "delete_schema";
        }
        return change.getWriteCase().name().toLowerCase(Locale.ROOT);
    }

    /** Whether the call that makes this write directly is an administrative action. */
    boolean isAdministrative() {
        return !change.hasApply() && action(kind()) == AccessAction.ACCESS_ACTION_MANAGE;
    }

    /** Whether the entry of an edit is secret, or becomes secret through it. */
    static boolean isSecret(ConfigKeyspaceReader stored, Edit edit) {
        return stored.find(edit.name()).filter(ConfigRecord::getSecret).isPresent()
                || edit.content().filter(ConfigDraft::getSecret).isPresent();
    }

    boolean hasSecretContent(ConfigKeyspaceReader stored) {
        return edits().stream().anyMatch(edit -> edit.content().isPresent() && isSecret(stored, edit));
    }

    /** The version that an edit would release. Empty if it releases none, or if the version that it names is gone. A stored secret is masked. */
    static Optional<ConfigEntry> proposed(ConfigKeyspaceReader stored, Edit edit) {
        EntryName name = edit.name();
        ConfigRecord head = stored.find(name).orElse(ConfigRecord.getDefaultInstance());
        ConfigDraft draft = edit.content().orElse(null);
        if (draft != null) {
            ConfigEntry current = stored.findVersion(name, head.getNewestVersion())
                    .filter(newest -> !newest.getDeleted())
                    .orElse(null);
            ConfigEntry.Builder next = ConfigEntry.newBuilder()
                    .setType(DraftFormats.wanted(DraftFormats.inherit(draft, current)))
                    .setContent(draft.getContent())
                    .putAllLabels(draft.getLabelsMap())
                    .setDescription(draft.getDescription())
                    .setSecret(isSecret(stored, edit));
            DraftFormats.keepMetadata(draft, current, next);
            return Optional.of(next.build());
        }
        return switch (edit) {
            case Edit.Restore restore ->
                stored.findVersion(name, restore.version()).map(restore::withDetails);
            case Edit.Canary _, Edit.EndCanary _ -> stored.findVersion(name, head.getGrayVersion());
            case Edit.Delete _ ->
                Optional.of(ConfigEntry.newBuilder().setDeleted(true).build());
            case Edit.Put _, Edit.Attach _, Edit.Detach _, Edit.Retain _, Edit.Purge _ -> Optional.empty();
        };
    }

    /** Rejects the fields that make no sense in a change request. */
    void validate(String namespace) {
        Message request = changes.request();
        String named = (String) request.getField(request.getDescriptorForType().findFieldByName("namespace"));
        if (!named.isEmpty() && !named.equals(namespace)) {
            throw ConfigRequests.invalid("namespace of the change", named, "empty, or " + namespace);
        } else if (change.getPublish().getDryRun()
                || change.getSetSchema().getDryRun()
                || change.getPurge().getDryRun()) {
            throw ConfigRequests.invalid("dry_run", "true", "false in a change request");
        } else if (!EmergencyOverride.reason(request).isEmpty()) {
            throw ConfigRequests.invalid(
                    "override_reason", EmergencyOverride.reason(request), "none in a change request");
        }
        ConfigRequests.between(
                "release.steps in a change request",
                change.getApply().getRelease().getSteps(),
                0,
                1);
    }
}
