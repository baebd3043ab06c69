package dev.store.api.configuration;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * A harm that a write of configuration can do. Store refuses such a write, unless its request {@linkplain ConfigClient#allowing
 * allows} the harm. The detail {@value #DETAIL} of the refusal has the {@linkplain #id ids} of the harms, separated by commas.
 */
public enum Harm {
    /** A traffic policy or a gateway loses TLS, authorization or a JWT check. */
    LOST_PROTECTION,
    /** Content without any value replaces content that has values. */
    EMPTY_CONTENT,
    /** An entry can no longer be resolved, because of a placeholder or a Spring import. */
    BROKEN_REFERENCES,
    /** A canary version that was rejected, aborted or replaced reaches more subscribers. */
    REJECTED_VERSION,
    /** A user or token can no longer read an entry, because the entry becomes secret or starts to use a secret. */
    LOST_READERS,
    /** An entry that needs approval takes a value that nobody has approved. */
    UNREVIEWED_REFERENCES,
    /** Store cannot check the write, because the caller may not read an entry that the check needs. */
    UNCHECKED;

    /** The name of the detail that marks a refusal. */
    public static final String DETAIL = "allow";

    /** The name in requests and on the command line, such as {@code empty-content}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The ids of all harms. */
    public static List<String> ids() {
        return Arrays.stream(values()).map(Harm::id).toList();
    }
}
