package dev.store.api.client;

/**
 * The response to a leadership transfer.
 *
 * @param leader name of the new leader
 */
public record LeadershipTransfer(Header header, String leader) implements Versioned {}
