package dev.store.server.core.records;

import dev.store.raft.keyspace.KeyRecord;

/**
 * Who made a record, and from where. The keyspace keeps only who put it last, so a record that somebody else puts again
 * {@linkplain #noted notes} its maker.
 *
 * @param principal empty for anonymous
 * @param address IP address; empty if it is not known
 * @param via interface; empty for Store's own
 */
public record Maker(String principal, String address, String via) {
    private static final String ANONYMOUS = "anonymous";

    /**
     * The maker of a record.
     *
     * @param noted what the record notes; empty if it was put once
     */
    public static Maker of(KeyRecord record, String noted, String address, String via) {
        String principal = noted.isEmpty() ? record.modifiedBy() : noted.equals(ANONYMOUS) ? "" : noted;
        return new Maker(principal, address, via);
    }

    /** What a record notes that is put again. */
    public static String noted(String principal) {
        return principal.isEmpty() ? ANONYMOUS : principal;
    }
}
