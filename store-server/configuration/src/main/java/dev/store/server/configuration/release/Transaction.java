package dev.store.server.configuration.release;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.store.api.v1.ConfigCanaryStep;
import dev.store.api.v1.ConfigEntry;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.configuration.model.DeletedEntries;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.StaleRequests;
import dev.store.server.configuration.model.VersionNumbers;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.RecordCreator;
import dev.store.server.kernel.records.VersionFloors;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Turns effects into the writes of records. It decides nothing. Every effect on an entry rewrites that entry's head record, so that
 * concurrent writes conflict, and then reads it, so that the response follows from the result alone.
 *
 * @param stamp what the history records about the write's approval; null if nothing
 */
record Transaction(Attempt attempt, RecordCommand command, Clearance.@Nullable Stamp stamp) {
    void add(Effect effect) {
        EntryName name = effect.name();
        switch (effect) {
            case Effect.None _ -> command.thenRead(name.key(RecordKind.CONFIG));
            case Effect.Version version -> add(version);
            case Effect.Step step -> add(step);
            case Effect.Schema schema -> set(name.key(RecordKind.CONFIG_SCHEMA), schema.schema());
            case Effect.Retention retention -> set(name.key(RecordKind.CONFIG_POLICY), retention.policy());
            case Effect.Purged purged -> add(purged);
        }
    }

    private void add(Effect.Version effect) {
        EntryName name = effect.name();
        ConfigRecord before = effect.before().record();
        ConfigEntry version = effect.version();
        ConfigRecord.Builder head = VersionNumbers.with(effect.before(), version.getVersion())
                .record(effect.firstKept())
                .setSecret(version.getDeleted() ? before.getSecret() : version.getSecret());
        ConfigGrayRecord canary = effect.canary();
        if (canary == null) {
            newest(head, version);
        } else {
            head.setNewestVersion(before.getNewestVersion())
                    .setDeleted(before.getDeleted())
                    .setGrayVersion(version.getVersion());
            command.put(name.key(RecordKind.CONFIG_GRAY), canary);
        }
        if (!effect.before().isLive() && effect.before().modRevision() != 0) {
            command.delete(name.key(RecordKind.CONFIG_DELETED));
        }
        long kept = Math.max(1, before.getFirstKept());
        if (effect.firstKept() > kept) {
            command.deleteBetween(name.versionKey(kept), name.versionKey(effect.firstKept()));
        }
        put(name, head.build(), version.getVersion(), record(name, version));
    }

    private ConfigVersionRecord record(EntryName name, ConfigEntry version) {
        ConfigVersionRecord record = EntryVersion.record(
                version.getSecret()
                        ? EntryVersion.sealed(version, attempt.context.secrets().seal(name, version.getContent()))
                        : version);
        if (stamp == null) {
            return record;
        }
        ConfigVersionRecord.Builder stamped = record.toBuilder().setReview(stamp.review());
        RecordCreator publisher = stamp.publisher();
        if (publisher != null) {
            stamped.setPrincipal(RecordCreator.stored(publisher.principal()))
                    .setPrincipalName(stamp.review().getRequesterName())
                    .setFromAddress(publisher.address())
                    .setFromInterface(publisher.via());
        }
        return stamped.build();
    }

    private void add(Effect.Step effect) {
        ConfigRecord.Builder head = effect.before().record().toBuilder();
        ConfigEntry version = effect.version();
        ConfigCanaryStep step = effect.step();
        if (step.getAction() == ConfigCanaryStep.Action.ACTION_PROMOTED) {
            version = version.toBuilder().setGray(false).build();
            newest(head.clearGrayVersion(), version);
        } else if (step.getAction() == ConfigCanaryStep.Action.ACTION_ABORTED) {
            head.clearGrayVersion().setExpires(!effect.before().exists());
        }
        set(effect.name().key(RecordKind.CONFIG_GRAY), effect.canary());
        put(
                effect.name(),
                head.build(),
                version.getVersion(),
                EntryVersion.rewrittenRecord(
                        version,
                        stamp == null
                                ? step
                                : step.toBuilder().setReview(stamp.review()).build()));
    }

    private static void newest(ConfigRecord.Builder head, ConfigEntry version) {
        head.setNewestVersion(version.getVersion())
                .setDeleted(version.getDeleted())
                .setExpires(version.getDeleted());
    }

    private void put(EntryName name, ConfigRecord head, long number, ConfigVersionRecord version) {
        command.putReturningPrevious(name.key(RecordKind.CONFIG), head)
                .put(name.versionKey(number), version)
                .thenRead(name.key(RecordKind.CONFIG));
    }

    /** {@link ConfigWrites} reads the numbers of deleted records from the first three operations. */
    private void add(Effect.Purged effect) {
        EntryName name = effect.name();
        VersionFloors floors = VersionFloors.of(attempt.view, name.namespace());
        command.asPurge();
        if (effect.withSchema()) {
            command.delete(name.key(RecordKind.CONFIG_SCHEMA));
        } else {
            // This only keeps the positions of the other operations: a deleted entry has no canary release.
            command.delete(name.key(RecordKind.CONFIG_GRAY));
        }
        DeletedEntries.purge(command, effect.head(), floors);
        StaleRequests.keepStale(command, attempt.view, Set.of(name));
        floors.writeTo(command);
    }

    private void set(ByteString key, @Nullable MessageLite value) {
        if (value == null) {
            command.delete(key);
        } else {
            command.put(key, value);
        }
    }
}
