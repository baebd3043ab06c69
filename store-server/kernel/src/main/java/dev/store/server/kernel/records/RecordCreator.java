package dev.store.server.kernel.records;

import dev.store.raft.keyspace.KeyRecord;

/**
 * The principal that created a record, and that principal's address. The keyspace remembers only the last writer of a
 * key. If another principal rewrites a record, the creator is therefore {@linkplain #stored stored} in the record
 * itself.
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
