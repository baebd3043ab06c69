package dev.store.server.configuration.release;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigEntry;
import dev.store.raft.HeapScale;
import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.configuration.model.names.EntryName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/** Remembers the contents of recent plans that have passed validation without a warning, so that their steps need not parse them again. Thread-safe. */
final class ValidContents {
    /** About 7 MiB with the default heap. */
    private final Cache<HashCode, Boolean> passed =
            CacheBuilder.newBuilder().maximumSize(50_000 / HeapScale.divisor()).build();

    /**
     * Runs a validation, unless it has passed before.
     *
     * @param schemas those of the entry and of its group
     * @param validation fails, or returns the warnings; it must depend only on the other arguments
     */
    List<String> validate(
            EntryName name, ConfigEntry version, List<AttachedSchema> schemas, Supplier<List<String>> validation) {
        // A schema that is not stored yet has no revision. The time of a response must not confirm a guess of a secret.
        if (version.getSecret() || schemas.stream().anyMatch(schema -> schema.revision() == 0)) {
            return validation.get();
        }
        Hasher inputs = Hashing.sha256()
                .newHasher()
                .putBytes(version.getChecksum().toByteArray())
                .putInt(ConfigTypes.of(version).getNumber())
                .putString(name.namespace() + "/" + name + "/", StandardCharsets.UTF_8);
        schemas.forEach(schema -> inputs.putLong(schema.revision()));
        HashCode key = inputs.hash();
        if (passed.getIfPresent(key) != null) {
            return List.of();
        }
        List<String> warnings = validation.get();
        if (warnings.isEmpty()) {
            passed.put(key, true);
        }
        return warnings;
    }
}
