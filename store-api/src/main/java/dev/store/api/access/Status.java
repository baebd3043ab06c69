package dev.store.api.access;

import dev.store.api.v1.AccessStatusResponse;

/**
 * The access control status of one member.
 *
 * @param refused the number of requests that it has denied, or would have denied, since it started
 * @param tls its TLS mode: "off", "accept", "prefer" or "require"
 */
public record Status(Mode mode, long refused, String tls, int users, int tokens) {
    static Status of(AccessStatusResponse response) {
        return new Status(
                Mode.of(response.getMode()),
                response.getRefused(),
                response.getTls(),
                response.getUsers(),
                response.getTokens());
    }
}
