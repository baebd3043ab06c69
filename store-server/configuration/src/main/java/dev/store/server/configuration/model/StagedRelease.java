package dev.store.server.configuration.model;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigReleaseInstance;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.kernel.records.ConfigHeads;
import dev.store.server.kernel.records.RecordCommand;
import java.util.ArrayList;
import java.util.List;

/**
 * The stored state of a staged release. Its versions are canary versions whose rule follows from this one record, so a single write
 * moves a subscriber to all of them, or away from all of them, however many transactions have stored them.
 *
 * @param revision the revision at which the record was last written
 */
public record StagedRelease(String namespace, ConfigRelease value, long revision) {
    public static final ByteString PREFIX = RecordKey.of(RecordKind.CONFIG_RELEASE);

    /** Identifies a release among those of all namespaces. */
    public record Id(String namespace, long number) {}

    public static ByteString key(long id) {
        return RecordKey.numbered(PREFIX, id);
    }

    /** The key prefix of a release's steps. */
    public static ByteString stepsKey(long id) {
        return RecordKey.numbered(RecordKey.of(RecordKind.CONFIG_RELEASE_STEP), id);
    }

    public static ByteString stepKey(long id, int step) {
        return RecordKey.numbered(stepsKey(id), step);
    }

    static StagedRelease of(String namespace, KeyRecord row) {
        ConfigRelease value = ConfigHeads.parse(ConfigRelease.parser(), row.value()).toBuilder()
                .setStartedAtMs(row.createdAtMs())
                .setUpdatedAtMs(row.modifiedAtMs())
                .build();
        return new StagedRelease(namespace, value, row.modRevision());
    }

    /** The releases of a namespace, oldest first. */
    public static List<StagedRelease> all(KeyspaceView view, String namespace) {
        List<StagedRelease> all = new ArrayList<>();
        try (KeyspaceView.KeyCursor rows =
                view.scan(KeyRange.prefix(Scope.records(namespace).key(PREFIX)), 0)) {
            while (rows.next()) {
                all.add(of(namespace, rows.keyRecord()));
            }
        }
        return all;
    }

    public Id id() {
        return new Id(namespace, value.getId());
    }

    public boolean isFinished() {
        return value.getState() == ConfigRelease.State.STATE_RELEASED
                || value.getState() == ConfigRelease.State.STATE_ABORTED;
    }

    /** Whether it is still open if the release will be promoted. */
    public boolean isUndecided() {
        return value.getState() == ConfigRelease.State.STATE_PREPARING
                || value.getState() == ConfigRelease.State.STATE_RUNNING;
    }

    /** Selects the instances that get the release. */
    public CanaryRule rule() {
        return switch (value.getState()) {
            case STATE_PROMOTING -> CanaryRule.EVERY_INSTANCE;
            case STATE_RUNNING ->
                value.getStage() > 0 && value.getStage() == value.getStages().getStagesCount()
                        ? CanaryRule.EVERY_INSTANCE
                        : new CanaryRule(
                                namespace,
                                "",
                                ConfigGrayRule.newBuilder()
                                        .addAllInstances(
                                                Lists.transform(value.getInstancesList(), ConfigReleaseInstance::getId))
                                        .build());
            case STATE_UNSPECIFIED, STATE_PREPARING, STATE_RELEASED, STATE_ABORTING, STATE_ABORTED, UNRECOGNIZED ->
                CanaryRule.NO_INSTANCE;
        };
    }

    /** Adds the next state to a command, on the condition that this is still the stored one. */
    public RecordCommand replace(RecordCommand command, ConfigRelease.Builder next) {
        return command.whenModifiedAt(key(value.getId()), revision)
                .put(
                        key(value.getId()),
                        next.clone().clearStartedAtMs().clearUpdatedAtMs().build());
    }

    /** The state after an abort. A large release takes several more transactions to remove its canary releases. */
    public ConfigRelease.Builder aborting(String reason) {
        return value.toBuilder()
                .setState(ConfigRelease.State.STATE_ABORTING)
                .setStatus(ConfigRequests.sanitize(reason))
                .clearAwaitsGate();
    }
}
