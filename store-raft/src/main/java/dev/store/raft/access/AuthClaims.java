package dev.store.raft.access;

import java.util.List;

/**
 * The attributes, other than its name, that authentication established for a caller.
 *
 * @param roles the roles that an identity provider's rules gave the caller, sorted; empty for users and tokens, whose
 *     roles are stored
 * @param expiresAtMs when the JWT or certificate expires, in ms since 1970; 0 if the caller presented neither
 * @param note why the caller is anonymous although it presented a certificate, for the text of a denial; otherwise
 *     empty
 * @param displayName the name that an identity provider gives a person; otherwise empty. It need not be unique, and the person
 *     may have chosen it, so it is only shown beside the principal.
 */
public record AuthClaims(List<String> roles, long expiresAtMs, String note, String displayName) {
    /** For a caller that presented nothing, or a stored token. */
    public static final AuthClaims NONE = new AuthClaims(List.of(), 0, "");

    /** The claims of a caller without a display name. */
    public AuthClaims(List<String> roles, long expiresAtMs, String note) {
        this(roles, expiresAtMs, note, "");
    }

    public AuthClaims {
        roles = List.copyOf(roles);
    }
}
