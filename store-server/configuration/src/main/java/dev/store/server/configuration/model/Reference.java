package dev.store.server.configuration.model;

import dev.store.server.configuration.model.names.EntryName;

/**
 * A reference from an entry to other entries of its namespace.
 *
 * @param target an entry, which may be missing, or a pattern: a name with one {@code *}, or {@code *} as group and name
 */
public record Reference(EntryName target, Kind kind) {
    /** Stands for any text in a pattern. */
    public static final String ANY = "*";

    /** How the entry refers to the target. */
    public enum Kind {
        PLACEHOLDER,
        /** A Spring import that fails without its target. */
        IMPORT,
        OPTIONAL_IMPORT,
        /** A required import whose name depends on a property from elsewhere, so that it may need any target that exists. */
        POSSIBLE_IMPORT,
        /** A Spring import whose group depends on a placeholder, so that it can reach any entry. */
        COMPUTED_IMPORT,
        /** Only in the index: marks an entry whose imports depend on other entries, so that each read must resolve it. */
        RESOLVED_IMPORTS
    }

    public boolean isPattern() {
        return target.name().contains(ANY);
    }

    public boolean isImport() {
        return kind == Kind.IMPORT || kind == Kind.OPTIONAL_IMPORT || kind == Kind.POSSIBLE_IMPORT;
    }

    /** Whether the reference reaches an entry of the same namespace. */
    public boolean matches(EntryName entry) {
        int star = target.name().indexOf(ANY);
        if (star < 0) {
            return target.equals(entry);
        }
        return (kind == Kind.COMPUTED_IMPORT || target.group().equals(entry.group()))
                && entry.name().length() >= target.name().length() - 1
                && entry.name().startsWith(target.name().substring(0, star))
                && entry.name().endsWith(target.name().substring(star + 1));
    }

    /** The name under which an index lists the reference: its target, or the group of a pattern. */
    public EntryName indexKey() {
        return isPattern() ? target.wholeGroup() : target;
    }
}
