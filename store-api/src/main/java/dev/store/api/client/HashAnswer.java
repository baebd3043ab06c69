package dev.store.api.client;

/**
 * The response to a hash request: a hash of all entries at a revision, equal on all members that have reached it.
 *
 * @param hash the 64-bit hash
 * @param hashRevision the revision that was hashed
 * @param compactRevision compaction revision of the member
 * @param entries how many entries were hashed
 */
public record HashAnswer(Header header, long hash, long hashRevision, long compactRevision, long entries)
        implements Versioned {}
