package dev.store.server.configuration.release.review;

import dev.store.api.internal.SecretEncoding;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.release.DraftFormats;
import dev.store.server.configuration.release.Publication;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Derives the version that a requested write would release for an entry, for showing it to the approver. */
final class ProposedVersion {
    private ProposedVersion() {}

    /** Empty if the write releases no content, or if the version that it names is gone. A stored secret version is masked. */
    static Optional<ConfigEntry> of(ConfigKeyspaceReader stored, EntryName name, RequestedWrite write) {
        ConfigRecord head = stored.find(name).orElse(ConfigRecord.getDefaultInstance());
        for (ConfigDraft draft : write.drafts()) {
            if (draft.getKey().equals(name.toKey())) {
                ConfigEntry newest =
                        stored.findVersion(name, head.getNewestVersion()).orElse(null);
                return Optional.of(of(SecretEncoding.decode(draft), newest)
                        .setSecret(write.isSecret(stored, name))
                        .build());
            }
        }
        return switch (write.change().getWriteCase()) {
            case ROLLBACK ->
                stored.findVersion(name, write.change().getRollback().getToVersion());
            case START_GRAY, PROMOTE_GRAY -> stored.findVersion(name, head.getGrayVersion());
            default -> Optional.empty();
        };
    }

    private static ConfigEntry.Builder of(ConfigDraft draft, @Nullable ConfigEntry newest) {
        ConfigEntry current = newest == null || newest.getDeleted() ? null : newest;
        ConfigEntry.Builder next = ConfigEntry.newBuilder()
                .setType(DraftFormats.wanted(DraftFormats.inherit(draft, current)))
                .setContent(draft.getContent())
                .putAllLabels(draft.getLabelsMap())
                .setDescription(draft.getDescription());
        if (current != null) {
            Publication.keepMetadata(draft, current, next);
        }
        return next;
    }
}
