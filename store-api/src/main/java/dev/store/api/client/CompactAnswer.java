package dev.store.api.client;

/** The response to a compaction. */
public record CompactAnswer(Header header) implements Versioned {}
