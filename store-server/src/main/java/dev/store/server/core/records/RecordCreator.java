package dev.store.server.core.records;

import dev.store.raft.keyspace.KeyRecord;

/**
 * The creator of a record, and the address it came from. The keyspace stores only the last writer, so a record that
 * another principal rewrites {@linkplain #stored stores} its creator itself.
 *
 * @param principal empty for an anonymous caller
 * @param address the IP address; empty if it is unknown
 * @param via the interface; empty for Store's own API
 */
public record RecordCreator(String principal, String address, String via) {
    private static final String ANONYMOUS = "anonymous";

    /**
     * Returns the creator of a record.
     *
     * @param stored the creator that is stored in the record; empty if the record was written only once
     */
    public static RecordCreator of(KeyRecord record, String stored, String address, String via) {
        String principal = stored.isEmpty() ? record.modifiedBy() : stored.equals(ANONYMOUS) ? "" : stored;
        return new RecordCreator(principal, address, via);
    }

    /** The value under which a rewritten record stores its creator. */
    public static String stored(String principal) {
        return principal.isEmpty() ? ANONYMOUS : principal;
    }
}
