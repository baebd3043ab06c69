package dev.store.cli.programs;

import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.format.ProfileDocuments;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the values of an entry for variables and templates: those of the active profiles, with numbers as they were written. */
final class EntryValues {
    private EntryValues() {}

    /** Returns empty for content without values, and throws a {@link Rejection} if the entry is not structured. */
    static Optional<Object> of(ConfigVersion version, List<String> profiles) {
        String entry = "entry " + version.name();
        List<Object> documents;
        try {
            documents = version.documents().stream()
                    .flatMap(document -> document.findWritten("").stream())
                    .toList();
        } catch (IllegalStateException _) {
            throw new Rejection(
                    entry + " has no keys (expected: a format such as yaml, json, properties or dotenv)", "");
        }
        if (version.format() == ConfigFormat.YAML) {
            return ofYaml(entry, WrittenNumbers.restore(documents, version.text()), profiles);
        }
        if (version.format() == ConfigFormat.PROPERTIES
                && !profiles.isEmpty()
                && documents.getFirst() instanceof Map<?, ?> properties
                && ProfileDocuments.hasCondition(properties)) {
            // The values would be those of the last document, whatever its profile is.
            throw new Rejection(entry + " has profile documents, which --profile selects only in YAML", "");
        }
        return documents.stream().findFirst();
    }

    static Optional<Object> ofYaml(String entry, List<?> documents, List<String> profiles) {
        if (documents.size() <= 1) {
            return Optional.ofNullable(documents.isEmpty() ? null : documents.getFirst());
        }
        ProfileDocuments conditional = ProfileDocuments.of(documents);
        if (conditional == null) {
            throw new Rejection(
                    entry + " has no keys, because it has " + documents.size()
                            + " documents (expected: one, or Spring profile documents)",
                    "");
        }
        try {
            return Optional.of(conditional.values(profiles));
        } catch (IllegalStateException e) {
            throw new Rejection("the documents of " + entry + " cannot be merged", String.valueOf(e.getMessage()));
        }
    }
}
