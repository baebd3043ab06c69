package dev.store.server.configuration.delivery;

import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigEntry;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.kernel.subscription.SharedMessages;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Decrypts and parses the target of placeholders once for all entries that use it at about the same time. It checks no
 * permissions. The garbage collector may drop the results at any time. Thread-safe.
 */
public final class OpenedEntries {
    private record Key(EntryName name, long version, long revision) {}

    private final SharedMessages<Key, ConfigEntry> contents = new SharedMessages<>();
    private final SharedMessages<Key, Optional<JsonNode>> trees = new SharedMessages<>();

    /** A version with its plain content. */
    ConfigEntry open(Secrets secrets, ConfigKeyspaceReader stored, EntryName name, long version) {
        return contents.get(
                new Key(name, version, stored.revision()),
                () -> secrets.open(stored, name, stored.version(name, version)));
    }

    /** The parsed content of a version, which must not be changed; null if its format has no keys. */
    @Nullable
    JsonNode tree(Secrets secrets, ConfigKeyspaceReader stored, EntryName name, long version) {
        return trees.get(new Key(name, version, stored.revision()), () -> {
                    ConfigEntry entry = open(secrets, stored, name, version);
                    return Optional.ofNullable(
                            ContentParser.verbatimTreeIfAny(ConfigTypes.of(entry), entry.getContent()));
                })
                .orElse(null);
    }
}
