package dev.store.server.service.events;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.ConfigCanaryStep;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.EventAction;
import dev.store.api.v1.EventKind;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.ConfigSchemaRecord;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.core.records.ConfigHeads;
import dev.store.server.core.traffic.PolicyParser;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes the records of configuration entries, which include traffic policies, into events. */
final class ConfigEvents {
    private ConfigEvents() {}

    /** Returns null unless an entry was deleted with its namespace, which writes no version. */
    static ChangeEvent.@Nullable Builder head(StoredChange change) throws InvalidProtocolBufferException {
        return change.isDelete() && ConfigHeads.isLive(ConfigRecord.parseFrom(change.value()))
                ? entry(change).setConfig(ChangeEvent.ConfigDetails.getDefaultInstance())
                : null;
    }

    /** Returns null if the retention policy deleted an old version. */
    static ChangeEvent.@Nullable Builder version(StoredChange change) throws InvalidProtocolBufferException {
        if (change.isDelete()) {
            return null;
        }
        ConfigVersionRecord version = ConfigVersionRecord.parseFrom(change.value());
        if (version.getCanaryStepsCount() > 0) {
            return step(change, version.getCanarySteps(version.getCanaryStepsCount() - 1));
        }
        // Older members rewrite a version without a step, and only for a promotion.
        return entry(change)
                .setAction(change.isCreate() ? action(version.getCause()) : EventAction.EVENT_ACTION_CANARY_PROMOTED)
                .setConfig(ChangeEvent.ConfigDetails.newBuilder()
                        .setVersion(RecordKey.number(change.key()))
                        .setFromVersion(version.getFromVersion())
                        .setAuthor(version.getAuthor())
                        .setComment(version.getComment()));
    }

    /** Returns null if the event of the release's own record says everything. */
    private static ChangeEvent.@Nullable Builder step(StoredChange change, ConfigCanaryStep step) {
        boolean promoted = step.getAction() == ConfigCanaryStep.Action.ACTION_PROMOTED;
        boolean explainedAbort = step.getAction() == ConfigCanaryStep.Action.ACTION_ABORTED
                && !(step.getAuthor().isEmpty() && step.getComment().isEmpty());
        if (!promoted && !explainedAbort) {
            return null;
        }
        return entry(change)
                .setAction(
                        promoted ? EventAction.EVENT_ACTION_CANARY_PROMOTED : EventAction.EVENT_ACTION_CANARY_ABORTED)
                .setConfig(ChangeEvent.ConfigDetails.newBuilder()
                        .setVersion(RecordKey.number(change.key()))
                        .setAuthor(step.getAuthor())
                        .setComment(step.getComment()));
    }

    private static EventAction action(ConfigCause cause) {
        return switch (cause) {
            case CONFIG_CAUSE_PUBLISH, UNRECOGNIZED -> EventAction.EVENT_ACTION_PUBLISHED;
            case CONFIG_CAUSE_ROLLBACK -> EventAction.EVENT_ACTION_ROLLED_BACK;
            case CONFIG_CAUSE_GRAY -> EventAction.EVENT_ACTION_CANARY_STARTED;
            case CONFIG_CAUSE_DELETE -> EventAction.EVENT_ACTION_DELETED;
        };
    }

    /** A start and a promotion also change this record; the {@link SideEffectFilter} drops the event then. */
    static ChangeEvent.Builder canary(StoredChange change) throws InvalidProtocolBufferException {
        ConfigGrayRecord canary = ConfigGrayRecord.parseFrom(change.value());
        ChangeEvent.ConfigDetails.Builder details =
                ChangeEvent.ConfigDetails.newBuilder().setVersion(canary.getVersion());
        return change.isDelete()
                ? entry(change)
                        .setAction(EventAction.EVENT_ACTION_CANARY_ABORTED)
                        .setConfig(details)
                : entry(change)
                        .setAction(EventAction.EVENT_ACTION_CANARY_UPDATED)
                        .setConfig(details.setAuthor(canary.getAuthor()).setComment(canary.getComment()));
    }

    static ChangeEvent.Builder schema(StoredChange change) throws InvalidProtocolBufferException {
        ChangeEvent.ConfigDetails.Builder details = ChangeEvent.ConfigDetails.newBuilder();
        if (!change.isDelete()) {
            ConfigSchemaRecord schema = ConfigSchemaRecord.parseFrom(change.value());
            details.setAuthor(schema.getAuthor()).setComment(schema.getComment());
        }
        return inGroup(change).setPart("schema").setConfig(details);
    }

    static ChangeEvent.Builder retention(StoredChange change) {
        return inGroup(change).setPart("retention").setConfig(ChangeEvent.ConfigDetails.getDefaultInstance());
    }

    private static ChangeEvent.Builder entry(StoredChange change) {
        List<String> key = change.parts(2);
        return key.get(0).equals(PolicyParser.GROUP)
                ? change.event(EventKind.EVENT_KIND_TRAFFIC, key.get(1))
                : inGroup(change);
    }

    private static ChangeEvent.Builder inGroup(StoredChange change) {
        return change.event(EventKind.EVENT_KIND_CONFIG, String.join("/", change.parts(2)));
    }
}
