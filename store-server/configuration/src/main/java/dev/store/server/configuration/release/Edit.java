package dev.store.server.configuration.release;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigDetails;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigRetention;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.server.configuration.model.names.EntryName;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a write asks for one entry, schema or retention policy. An {@code expected} number of null accepts any. */
public sealed interface Edit {
    /** An entry, or for a schema and a retention policy also a group. */
    EntryName name();

    /** Publishes a draft. */
    record Put(EntryName name, ConfigDraft draft) implements Edit {}

    /**
     * Publishes the content of an old version again.
     *
     * @param details null keeps the labels and the description of that version
     */
    record Restore(
            EntryName name,
            long version,
            @Nullable Long expected,
            @Nullable ConfigDetails details) implements Edit {
        /** The old version with the labels and the description that the new one gets. */
        public ConfigEntry withDetails(ConfigEntry old) {
            return details == null
                    ? old
                    : old.toBuilder()
                            .clearLabels()
                            .putAllLabels(details.getLabelsMap())
                            .setDescription(details.getDescription())
                            .build();
        }
    }

    /** Deletes an entry by writing a last version, so that its numbers continue and the history shows the deletion. */
    record Delete(EntryName name, @Nullable Long expected) implements Edit {}

    /** Starts a canary release, or changes the content or the rule of the active one. */
    record Canary(EntryName name, ConfigStartGrayRequest request) implements Edit {}

    /**
     * Promotes or aborts a canary release.
     *
     * @param expected the canary version
     */
    record EndCanary(
            EntryName name, boolean promotes, @Nullable Long expected) implements Edit {}

    /**
     * Attaches a schema.
     *
     * @param expected the revision of the attached schema
     * @param forced whether existing content may violate it
     */
    record Attach(
            EntryName name, ByteString schema, @Nullable Long expected, boolean forced) implements Edit {}

    /**
     * Detaches a schema.
     *
     * @param mustExist whether a missing schema is an error
     */
    record Detach(EntryName name, @Nullable Long expected, boolean mustExist) implements Edit {}

    /** Sets a retention policy, or removes it if that is null. */
    record Retain(EntryName name, @Nullable ConfigRetention retention) implements Edit {}

    /**
     * Removes a deleted entry with its versions, its own schema and its own retention policy.
     *
     * @param expected its last version
     */
    record Purge(EntryName name, @Nullable Long expected) implements Edit {}

    /** The new content that the caller supplies, if any. */
    default Optional<ConfigDraft> content() {
        return switch (this) {
            case Put put -> Optional.of(put.draft);
            case Canary canary -> Optional.of(canary.request.getDraft()).filter(_ -> canary.request.hasDraft());
            case Restore _, Delete _, EndCanary _, Attach _, Detach _, Retain _, Purge _ -> Optional.empty();
        };
    }

    default boolean isSchema() {
        return this instanceof Attach || this instanceof Detach;
    }
}
