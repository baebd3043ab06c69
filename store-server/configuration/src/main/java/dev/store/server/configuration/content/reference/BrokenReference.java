package dev.store.server.configuration.content.reference;

import dev.store.server.configuration.model.names.EntryName;
import java.util.Comparator;

/**
 * An entry that does not resolve.
 *
 * @param entry the entry, which the caller may not be allowed to read
 * @param message safe to show to the caller
 * @param certain false if it may not be meant as a reference, like the shell's ${PATH/old}: a placeholder without a key whose upper-case group
 *     exists nowhere, or a relative import outside the group of Spring's entries
 */
public record BrokenReference(EntryName entry, String message, boolean certain) {
    static final Comparator<BrokenReference> BY_CERTAINTY = Comparator.comparing(BrokenReference::certain);
}
