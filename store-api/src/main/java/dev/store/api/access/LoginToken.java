package dev.store.api.access;

import dev.store.api.v1.LoginResponse;
import java.time.Instant;

/**
 * The token that a login returns.
 *
 * @param token the bearer token that authenticates calls
 */
public record LoginToken(String token, Instant expiresAt) {
    static LoginToken of(LoginResponse response) {
        return new LoginToken(response.getToken(), Instant.ofEpochMilli(response.getExpiresAtMs()));
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "until " + expiresAt;
    }
}
