package dev.store.spring.config;

import java.util.List;
import java.util.Objects;
import org.springframework.boot.context.config.ConfigDataResource;

/** Entries that are imported together, {@code group/name}, those that count for more at the end. */
final class EntryResource extends ConfigDataResource {
    /** Stands for an import that is skipped. Spring Boot fails if a mandatory import resolves to no resource at all. */
    static final EntryResource NONE = new EntryResource(List.of(), true, false);

    private final List<String> entries;
    private final boolean optional;
    private final boolean required;

    /**
     * Names what is imported.
     *
     * @param optional whether the application may start without an answer
     * @param required whether there must be one of them
     */
    EntryResource(List<String> entries, boolean optional, boolean required) {
        super(optional);
        this.entries = List.copyOf(entries);
        this.optional = optional;
        this.required = required;
    }

    List<String> entries() {
        return entries;
    }

    boolean required() {
        return required;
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
        return Objects.hash(entries);
    }

    @Override
    public String toString() {
        return entries.isEmpty() ? "store: (skipped)" : "store:" + entries.get(0);
    }
}
