package dev.store.api.access;

import dev.store.api.v1.WhoAmIResponse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The authenticated identity of a client, with its permissions.
 *
 * @param principal a user name or {@code token:NAME}; "anonymous" without a credential
 * @param grants all grants of its roles
 * @param expiresAt when its credential expires; empty means never
 */
public record Caller(String principal, List<String> roles, List<Grant> grants, Optional<Instant> expiresAt, Mode mode) {
    static Caller of(WhoAmIResponse response) {
        return new Caller(
                response.getPrincipal(),
                List.copyOf(response.getRolesList()),
                Grant.listOf(response.getGrantsList()),
                ExpiryTimes.of(response.getExpiresAtMs()),
                Mode.of(response.getMode()));
    }
}
