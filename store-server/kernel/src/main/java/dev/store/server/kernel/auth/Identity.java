package dev.store.server.kernel.auth;

import dev.store.raft.Caller;
import dev.store.raft.access.AuthClaims;
import java.util.List;

/**
 * The result of authentication.
 *
 * @param principal a user, a service token, an identity of a provider, or empty for an anonymous caller
 * @param credential the id of the stored token that was presented; 0 for none
 * @param claims mapped roles and expiry of a JWT or certificate
 */
public record Identity(String principal, long credential, AuthClaims claims) {
    /** A caller that presented no credential. */
    public static final Identity ANONYMOUS = new Identity("", 0, 0);

    /** An identity whose roles are stored in the cluster. */
    public Identity(String principal, long credential, long expiresAtMs) {
        this(principal, credential, expiresAtMs == 0 ? AuthClaims.NONE : new AuthClaims(List.of(), expiresAtMs, ""));
    }

    /** When the JWT or certificate expires, in ms since 1970; 0 if there is neither. */
    public long expiresAtMs() {
        return claims.expiresAtMs();
    }

    /** The given call, made by this identity. */
    public Caller of(Caller call) {
        return call.as(principal, credential, claims);
    }
}
