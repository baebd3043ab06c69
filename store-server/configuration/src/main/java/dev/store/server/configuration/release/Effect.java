package dev.store.server.configuration.release;

import dev.store.api.v1.ConfigCanaryStep;
import dev.store.api.v1.ConfigEntry;
import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.raft.v1.ConfigPolicyRecord;
import dev.store.raft.v1.ConfigSchemaRecord;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.StoredHead;
import dev.store.server.configuration.model.names.EntryName;
import org.jspecify.annotations.Nullable;

/** What an {@link Edit} does to the stored state, once it has been validated. */
public sealed interface Effect {
    EntryName name();

    /** The entry already is as the edit wants it. */
    record None(EntryState before) implements Effect {
        @Override
        public EntryName name() {
            return before.name();
        }
    }

    /**
     * A new version, which may be a deletion.
     *
     * @param version has plain content, also if it is secret
     * @param canary the canary release that it starts; null if it becomes the newest version
     * @param firstKept the older versions are deleted
     */
    record Version(
            EntryState before,
            ConfigEntry version,
            @Nullable ConfigGrayRecord canary,
            long firstKept) implements Effect {
        @Override
        public EntryName name() {
            return before.name();
        }
    }

    /**
     * A step of a canary release. It is recorded in the canary version, so that it is kept as long as that one.
     *
     * @param version the canary version as it is stored, which is sealed if it is secret
     * @param canary the release after the step; null if the step ends it
     */
    record Step(
            EntryState before,
            ConfigEntry version,
            ConfigCanaryStep step,
            @Nullable ConfigGrayRecord canary) implements Effect {
        @Override
        public EntryName name() {
            return before.name();
        }

        /** Whether it only aborts the release, or continues one whose content has been approved. */
        boolean needsNoApproval() {
            return step.getAction() == ConfigCanaryStep.Action.ACTION_ABORTED
                    || EntryVersion.isApproved(version.getReview(), version.getCanaryStepsList());
        }
    }

    /** A schema; null detaches it. */
    record Schema(EntryName name, @Nullable ConfigSchemaRecord schema) implements Effect {}

    /** A retention policy; null removes it. */
    record Retention(EntryName name, @Nullable ConfigPolicyRecord policy) implements Effect {}

    /** Removes a deleted entry with its history, and with its schema unless that belongs to the home of a copied group. */
    record Purged(StoredHead head, boolean withSchema) implements Effect {
        @Override
        public EntryName name() {
            return head.name();
        }
    }
}
