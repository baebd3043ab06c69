package dev.store.api.access;

import dev.store.api.v1.AccessToken;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A service token, without its secret.
 *
 * @param name its name; it authenticates as the principal {@code token:NAME}
 * @param expiresAt when it expires; empty means never
 * @param createdBy the principal that created it
 */
public record ServiceToken(
        String name, List<String> roles, Optional<Instant> expiresAt, Instant createdAt, String createdBy) {
    static ServiceToken of(AccessToken token) {
        return new ServiceToken(
                token.getName(),
                List.copyOf(token.getRolesList()),
                ExpiryTimes.of(token.getExpiresAtMs()),
                Instant.ofEpochMilli(token.getCreatedAtMs()),
                token.getCreatedBy());
    }
}
