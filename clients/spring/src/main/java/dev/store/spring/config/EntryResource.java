package dev.store.spring.config;

import java.util.List;
import org.springframework.boot.context.config.ConfigDataResource;

/**
 * A Spring Boot config data resource: the configuration entries of one group that are imported together. The entries
 * are named {@code group/name}, and ordered from the lowest to the highest precedence.
 */
final class EntryResource extends ConfigDataResource {
    /** Stands for an import that is skipped. Spring Boot fails if a mandatory import resolves to no resource at all. */
    static final EntryResource NONE = new EntryResource(List.of(), true, Kind.VARIANTS);

    /** What the entries are, which decides what must exist. */
    enum Kind {
        /** One entry, which must exist. */
        ENTRY,
        /** The entries of an application. None has to exist, but their group must. */
        APPLICATION,
        /** The variants for the default profile. */
        VARIANTS,
        /** The variants for the active profiles, which also override the application's own profile-specific files. */
        PROFILE_VARIANTS
    }

    private final List<String> entries;
    private final boolean optional;
    private final Kind kind;

    /** @param optional whether the application may start without these entries */
    EntryResource(List<String> entries, boolean optional, Kind kind) {
        super(optional);
        this.entries = List.copyOf(entries);
        this.optional = optional;
        this.kind = kind;
    }

    List<String> entries() {
        return entries;
    }

    String group() {
        return entries.get(0).substring(0, Math.max(0, entries.get(0).indexOf('/')));
    }

    Kind kind() {
        return kind;
    }

    boolean optional() {
        return optional;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EntryResource that && entries.equals(that.entries);
    }

    @Override
    public int hashCode() {
        return entries.hashCode();
    }

    @Override
    public String toString() {
        if (entries.isEmpty()) {
            return "store: (skipped)";
        }
        return "store:" + (kind == Kind.APPLICATION ? group() + "/" : entries.get(0));
    }
}
