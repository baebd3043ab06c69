package dev.store.cli.configuration;

import com.google.protobuf.ByteString;
import dev.store.api.format.ConfigTypes;
import dev.store.api.internal.Sha256;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigSchema;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The entries and schemas of a directory, an archive or a namespace. {@code apply}, {@code compare} and {@code promote}
 * all compare two such sets.
 */
final class ConfigSet {
    /**
     * One entry.
     *
     * @param draft its {@code keep} fields mark the metadata that a directory does not state; an entry of a target has no content
     * @param checksum the SHA-256 of the content; empty if the content is unknown
     * @param version 0 in a directory
     * @param publishedAtMs when that version was published
     * @param file the files that it comes from; empty in a namespace
     */
    record Entry(ConfigDraft draft, ByteString checksum, long version, long publishedAtMs, String file) {
        static Entry of(ConfigDraft draft, String file) {
            return new Entry(
                    draft,
                    ByteString.copyFrom(
                            Sha256.newDigest().digest(draft.getContent().toByteArray())),
                    0,
                    0,
                    file);
        }

        static Entry withoutContent(ConfigDraft draft) {
            return new Entry(draft, ByteString.EMPTY, 0, 0, "");
        }

        static Entry of(ConfigEntry stored) {
            ConfigDraft draft = ConfigDraft.newBuilder()
                    .setKey(stored.getKey())
                    .setType(ConfigTypes.of(stored))
                    .setGuessedType(stored.getGuessedType())
                    .setContent(stored.getContent())
                    .putAllLabels(stored.getLabelsMap())
                    .setDescription(stored.getDescription())
                    .setSecret(stored.getSecret())
                    .build();
            return new Entry(draft, stored.getChecksum(), stored.getVersion(), stored.getPublishedAtMs(), "");
        }

        boolean isKnown() {
            return !checksum.isEmpty();
        }

        boolean isSecret() {
            return draft.getSecret();
        }
    }

    /** By GROUP/NAME. */
    final NavigableMap<String, Entry> entries = new TreeMap<>();

    /** By GROUP/NAME, or by GROUP/ for the schema of a group. */
    final NavigableMap<String, ConfigSchema> schemas = new TreeMap<>();

    static String name(ConfigSchema schema) {
        return schema.getGroup() + "/" + schema.getName();
    }

    /** Returns the groups that have an entry or a schema. */
    Set<String> groups() {
        return Stream.concat(entries.keySet().stream(), schemas.keySet().stream())
                .map(ConfigSet::group)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static String group(String name) {
        return name.substring(0, name.indexOf('/'));
    }

    /** Removes the entries and schemas whose names are not selected. */
    ConfigSet retain(Predicate<String> selected) {
        entries.keySet().removeIf(selected.negate());
        schemas.keySet().removeIf(selected.negate());
        return this;
    }
}
