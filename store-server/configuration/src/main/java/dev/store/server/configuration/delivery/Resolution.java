package dev.store.server.configuration.delivery;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigEntry;
import dev.store.server.configuration.content.reference.EntryResolver.Use;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of replacing the placeholders of one version.
 *
 * @param entry the result; after an error, only its key, version and resolution id
 * @param uses the entries that were looked up, in order, without one that the caller may not read
 */
record Resolution(
        ConfigEntry entry, List<Use> uses, @Nullable StoreException error) {
    static Resolution failed(ConfigEntry version, List<Use> uses, StoreException error) {
        return new Resolution(
                ConfigEntry.newBuilder()
                        .setKey(version.getKey())
                        .setVersion(version.getVersion())
                        .setResolution(ResolutionIds.of(uses, true))
                        .build(),
                uses,
                error);
    }

    String id() {
        return entry.getResolution();
    }

    /** Whether the outcome depends on the caller's permissions, and not only on the versions. */
    boolean denied() {
        return error != null && error.code() == ErrorCode.PERMISSION_DENIED;
    }
}
