package dev.store.server.configuration.model;

import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGray;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.ConfigHeads;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of a configuration entry at one revision.
 *
 * @param record the stored entry record
 * @param modRevision the revision at which that record was last written
 * @param newest the newest version, which may be a deletion; null if there is only a canary version
 * @param canary the canary version; null without a canary release
 * @param canaryRecord the stored canary release, or null
 * @param canaryModRevision the revision at which that record was last written, or 0
 * @param rule selects the canary instances; null without a canary release
 * @param revision the revision of the last change to any of these
 */
public record EntryState(
        EntryName name,
        ConfigRecord record,
        long modRevision,
        @Nullable EntryVersion newest,
        @Nullable EntryVersion canary,
        @Nullable ConfigGrayRecord canaryRecord,
        long canaryModRevision,
        @Nullable CanaryRule rule,
        long revision) {

    /** The state of an entry that never existed, or was purged. */
    public static EntryState none(EntryName name) {
        return new EntryState(name, ConfigRecord.getDefaultInstance(), 0, null, null, null, 0, null, 0);
    }

    /** The id of the staged release that the canary version belongs to; 0 if there is none. */
    public long release() {
        return canaryRecord == null ? 0 : canaryRecord.getRelease();
    }

    EntryState withRule(CanaryRule next) {
        return new EntryState(
                name, record, modRevision, newest, canary, canaryRecord, canaryModRevision, next, revision);
    }

    /** The newest version, from which a draft may inherit metadata; null if the entry does not exist. */
    public @Nullable ConfigEntry current() {
        return newest != null && exists() ? newest.entry() : null;
    }

    /** Whether any client can get the entry. Only such entries are in the view. */
    public boolean isLive() {
        return ConfigHeads.isLive(record);
    }

    /** The version that an instance should get; null if the entry does not exist for it yet. */
    public @Nullable EntryVersion versionFor(CanaryCandidate instance) {
        CanaryRule chooses = rule;
        return chooses != null && canary != null && chooses.selects(instance) ? canary : newest;
    }

    /** The active canary release, as the API shows it. */
    public Optional<ConfigGray> canaryRelease() {
        if (canaryRecord == null || canary == null) {
            return Optional.empty();
        }
        return Optional.of(ConfigGray.newBuilder()
                .setKey(name.toKey())
                .setVersion(canaryRecord.getVersion())
                .setNewestVersion(newestNumber())
                .setRule(canaryRecord.getRule())
                .setRelease(canaryRecord.getRelease())
                .setAutoAbort(canaryRecord.getAutoAbort())
                .addAllRejectedBy(canaryRecord.getRejectedByList())
                .addAllRejectionsFrom(canaryRecord.getRejectionsFromList())
                .setAuthor(canaryRecord.getAuthor())
                .setComment(canaryRecord.getComment())
                .setStartedAtMs(canary.entry().getPublishedAtMs())
                .build());
    }

    /** Whether an entry is secret, or was when it was deleted. Older versions can be secret although it is not. */
    public static boolean isSecret(@Nullable EntryState state) {
        return state != null && state.record.getSecret();
    }

    /** Whether the entry has a newest version that is not a deletion. */
    public boolean exists() {
        return newest != null && !newest.deleted();
    }

    /** Number of the newest version; 0 if the entry does not exist. */
    public long newestNumber() {
        return record.getDeleted() ? 0 : record.getNewestVersion();
    }

    EntryState withVersions(@Nullable EntryVersion newest, @Nullable EntryVersion canary) {
        return new EntryState(
                name, record, modRevision, newest, canary, canaryRecord, canaryModRevision, rule, revision);
    }

    /** The state with the record of its canary release, which is null if there is none. */
    EntryState withCanary(@Nullable KeyRecord row, long revision) {
        ConfigGrayRecord gray = row == null ? null : ConfigKeyspaceReader.parseGray(name, row);
        return new EntryState(
                name,
                record,
                modRevision,
                newest,
                canary,
                gray,
                row == null ? 0 : row.modRevision(),
                gray == null ? null : CanaryRule.of(name, gray.getRule()),
                revision);
    }
}
