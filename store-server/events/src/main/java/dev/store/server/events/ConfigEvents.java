package dev.store.server.events;

import com.google.common.collect.Sets;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ConfigCanaryStep;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigOrigin;
import dev.store.api.v1.ConfigReview;
import dev.store.api.v1.EventAction;
import dev.store.api.v1.EventKind;
import dev.store.api.v1.ReviewTarget;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.v1.ChangeRequestRecord;
import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.ConfigSchemaRecord;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.kernel.records.ConfigHeads;
import dev.store.server.mesh.policy.PolicyParser;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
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
            ConfigCanaryStep step = version.getCanarySteps(version.getCanaryStepsCount() - 1);
            ChangeEvent.Builder event = step(change, step);
            return event != null && step.hasReview() ? reviewed(event, step.getReview()) : event;
        }
        // Older members rewrite a version without a step, and only for a promotion.
        ChangeEvent.Builder event = entry(change)
                .setAction(change.isCreate() ? action(version.getCause()) : EventAction.EVENT_ACTION_CANARY_PROMOTED)
                .setConfig(ChangeEvent.ConfigDetails.newBuilder()
                        .setVersion(RecordKey.number(change.key()))
                        .setFromVersion(version.getFromVersion())
                        .setAuthor(version.getAuthor())
                        .setComment(version.getComment()));
        if (change.isCreate() && version.hasOrigin()) {
            ConfigOrigin origin = version.getOrigin();
            event.setSummary("a copy of version " + origin.getVersion() + " in " + origin.getRegion() + ", by "
                    + (origin.getPrincipal().isEmpty() ? "anonymous" : origin.getPrincipal()));
        }
        return change.isCreate() && version.hasReview() ? reviewed(event, version.getReview()) : event;
    }

    /** The approver's transaction makes an approved write, but the change is the requester's. */
    static ChangeEvent.Builder reviewed(ChangeEvent.Builder event, ConfigReview review) {
        event.getConfigBuilder().setReview(review);
        return review.getRequestId() == 0 ? event : event.setPrincipal(review.getRequester());
    }

    /** Returns null if an old request was deleted, or a purge has marked an open one as stale. */
    static ChangeEvent.@Nullable Builder request(StoredChange change) throws InvalidProtocolBufferException {
        ChangeRequest request = ChangeRequestRecord.parseFrom(change.value()).getRequest();
        boolean open = request.getState() == ChangeRequest.State.STATE_OPEN;
        if (change.isDelete() || (open && !change.isCreate()) || request.getTargetsCount() == 0) {
            return null;
        }
        return change.event(EventKind.EVENT_KIND_CONFIG, name(request.getTargets(0)))
                .setPart("request")
                .setAction(
                        switch (request.getState()) {
                            case STATE_APPROVED -> EventAction.EVENT_ACTION_APPROVED;
                            case STATE_REJECTED -> EventAction.EVENT_ACTION_REJECTED;
                            case STATE_WITHDRAWN -> EventAction.EVENT_ACTION_WITHDRAWN;
                            default -> EventAction.EVENT_ACTION_SUBMITTED;
                        })
                .setConfig(ChangeEvent.ConfigDetails.newBuilder()
                        .setAuthor(open ? request.getAuthor() : "")
                        .setComment(open ? request.getComment() : request.getClosingComment())
                        .setRequest(request));
    }

    static String name(ReviewTarget target) {
        return target.getGroup() + "/" + target.getName();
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
        if (change.isDelete()) {
            return entry(change)
                    .setAction(EventAction.EVENT_ACTION_CANARY_ABORTED)
                    .setConfig(details);
        }
        ConfigGrayRecord before = ConfigGrayRecord.parseFrom(change.previous());
        Set<String> rejections = Sets.difference(rejections(canary), rejections(before));
        if (before.getVersion() == canary.getVersion() && !rejections.isEmpty()) {
            return entry(change)
                    .setAction(EventAction.EVENT_ACTION_CANARY_REJECTED)
                    .setSummary(String.join(", ", rejections))
                    .setConfig(details);
        }
        return entry(change)
                .setAction(EventAction.EVENT_ACTION_CANARY_UPDATED)
                .setSummary(FieldChanges.of(ConfigGrayRule.getDefaultInstance(), canary.getRule()))
                .setConfig(details.setAuthor(canary.getAuthor()).setComment(canary.getComment()));
    }

    private static Set<String> rejections(ConfigGrayRecord canary) {
        Set<String> instances = new LinkedHashSet<>(canary.getRejectedByList());
        instances.add(canary.getUncountedRejection());
        instances.remove("");
        return instances;
    }

    /** The name of a rule for the whole namespace is empty. */
    static ChangeEvent.Builder rule(StoredChange change) {
        ChangeEvent.Builder event =
                change.key().size() == 1 ? change.event(EventKind.EVENT_KIND_CONFIG, "") : inGroup(change);
        return event.setPart("rule").setConfig(ChangeEvent.ConfigDetails.getDefaultInstance());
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
