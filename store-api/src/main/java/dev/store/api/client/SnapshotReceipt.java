package dev.store.api.client;

/**
 * The result of writing a snapshot to a file.
 *
 * @param appliedIndex applied log index of the snapshot
 * @param appliedTerm term of that index
 * @param bytes size of the file
 * @param sha256 SHA-256 of the file in hex, verified against the member's checksum
 * @param maybeBehind true if no quorum responded, so the snapshot may lack the latest acknowledged writes
 */
public record SnapshotReceipt(
        Header header, long appliedIndex, long appliedTerm, long bytes, String sha256, boolean maybeBehind)
        implements Versioned {

    /** Creates the result for a snapshot that has all acknowledged writes. */
    public SnapshotReceipt(Header header, long appliedIndex, long appliedTerm, long bytes, String sha256) {
        this(header, appliedIndex, appliedTerm, bytes, sha256, false);
    }
}
