package dev.store.api.client;

import java.time.Duration;

/**
 * The response to a lease grant.
 *
 * @param id the lease id
 * @param ttl the time to live without keepalives
 */
public record LeaseGrant(Header header, long id, Duration ttl) implements Versioned {}
