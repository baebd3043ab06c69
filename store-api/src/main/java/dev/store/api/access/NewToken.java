package dev.store.api.access;

import dev.store.api.v1.CreateTokenResponse;

/**
 * A newly created service token.
 *
 * @param secret the bearer token that authenticates calls; it cannot be retrieved again
 */
public record NewToken(String secret, ServiceToken token) {
    static NewToken of(CreateTokenResponse response) {
        return new NewToken(response.getSecret(), ServiceToken.of(response.getToken()));
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return token.toString();
    }
}
