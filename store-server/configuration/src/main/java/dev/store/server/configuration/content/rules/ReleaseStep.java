package dev.store.server.configuration.content.rules;

import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** A change of an entry, as the versions between which it moves clients. */
public enum ReleaseStep {
    /** A publication, a rollback, or without a draft a deletion. */
    REPLACE,
    /** The start of a canary release, or new content for it. */
    START_CANARY,
    /** A promotion, or a rule that can select further clients. */
    WIDEN_CANARY,
    /** An abort, or a rule that can select fewer clients. */
    NARROW_CANARY;

    /**
     * Compares each version that clients leave with the version that they get.
     *
     * @param draft like the other versions, an empty value if it does not exist
     */
    public <T> List<String> compare(T stable, T canary, T draft, BiFunction<T, T, List<String>> differences) {
        return switch (this) {
            case REPLACE -> differences.apply(stable, draft);
            case START_CANARY ->
                Stream.of(stable, canary)
                        .flatMap(before -> differences.apply(before, draft).stream())
                        .distinct()
                        .toList();
            case WIDEN_CANARY -> differences.apply(stable, canary);
            case NARROW_CANARY -> differences.apply(canary, stable);
        };
    }
}
