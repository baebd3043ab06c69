package dev.store.api.client;

/**
 * The response to a lease revocation.
 *
 * @param deleted how many attached keys were deleted
 */
public record LeaseRevocation(Header header, long deleted) implements Versioned {}
