package dev.store.server.service.configuration;

import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.core.canary.CanaryCandidate;
import dev.store.server.core.canary.CanaryRule;
import org.jspecify.annotations.Nullable;

/**
 * The state of an entry at one revision.
 *
 * @param record the stored entry record
 * @param modRevision the revision at which that record was last written
 * @param newest the newest version, which may be a deletion; null if there is only a canary version
 * @param gray the canary version; null without a canary release
 * @param grayRecord the stored canary release, or null
 * @param grayModRevision the revision at which that record was last written, or 0
 * @param rule selects the canary instances; null without a canary release
 * @param revision the revision of the last change to any of these
 */
record EntryState(
        EntryName name,
        ConfigRecord record,
        long modRevision,
        @Nullable EntryVersion newest,
        @Nullable EntryVersion gray,
        @Nullable ConfigGrayRecord grayRecord,
        long grayModRevision,
        @Nullable CanaryRule rule,
        long revision) {

    /** The state of an entry that this member has never seen. */
    static EntryState none(EntryName name) {
        return new EntryState(name, ConfigRecord.getDefaultInstance(), 0, null, null, null, 0, null, 0);
    }

    /** The version that an instance should get; null if the entry does not exist for it yet. */
    @Nullable
    EntryVersion meantFor(CanaryCandidate instance) {
        CanaryRule chooses = rule;
        return chooses != null && gray != null && chooses.selects(instance) ? gray : newest;
    }

    /** Whether the entry has a newest version that is not a deletion. */
    boolean exists() {
        return newest != null && !newest.deleted();
    }

    /** Number of the newest version; 0 if the entry does not exist. */
    long newestNumber() {
        return record.getDeleted() ? 0 : record.getNewestVersion();
    }
}
