package dev.store.cli.configuration;

import dev.store.api.format.ConfigTypes;
import dev.store.api.plan.PlanSource;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigSource;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The entries and schemas of a directory, an archive or a namespace, as the source of a plan. */
final class ConfigSet {
    /**
     * One entry.
     *
     * @param draft its {@code keep} fields mark the metadata that a directory does not state
     * @param isKnown whether the draft has the content
     * @param version 0 in a directory
     * @param publishedAtMs when that version was published
     * @param file the files that it comes from; empty in a namespace
     */
    record Entry(ConfigDraft draft, boolean isKnown, long version, long publishedAtMs, String file) {
        static Entry of(ConfigDraft draft, String file) {
            return new Entry(draft, true, 0, 0, file);
        }

        static Entry withoutContent(ConfigDraft draft) {
            return new Entry(draft, false, 0, 0, "");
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
            return new Entry(
                    draft, !stored.getChecksum().isEmpty(), stored.getVersion(), stored.getPublishedAtMs(), "");
        }

        boolean isSecret() {
            return draft.getSecret();
        }
    }

    /** By GROUP/NAME. */
    final NavigableMap<String, Entry> entries = new TreeMap<>();

    /** By GROUP/NAME, or by GROUP/ for the schema of a group. */
    final NavigableMap<String, ConfigSchema> schemas = new TreeMap<>();

    /** Returns the groups that have an entry or a schema. */
    Set<String> groups() {
        return Stream.concat(entries.keySet().stream(), schemas.keySet().stream())
                .map(PlanSource::group)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    ConfigSource.Builder toSource() {
        ConfigSource.Builder source = ConfigSource.newBuilder().addAllSchemas(schemas.values());
        for (Entry entry : entries.values()) {
            if (entry.isKnown) {
                source.addDrafts(entry.draft);
            } else {
                source.addWithheld(entry.draft);
            }
        }
        return source;
    }

    /** Removes the entries and schemas whose names are not selected. */
    ConfigSet retain(Predicate<String> selected) {
        entries.keySet().removeIf(selected.negate());
        schemas.keySet().removeIf(selected.negate());
        return this;
    }
}
