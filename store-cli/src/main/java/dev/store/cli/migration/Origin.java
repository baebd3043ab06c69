package dev.store.cli.migration;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * What a checkpoint remembers of the source.
 *
 * @param cluster the id of the cluster; empty if it shows none
 * @param revision the highest revision that was seen
 * @param peak the highest number of durable entries since the operator last allowed deletions
 * @param exact whether all entries of the copy have revisions of this source
 * @param complete the copy has had every entry that has existed since this revision
 * @param rolledBack whether the last run has seen the source at an earlier revision
 */
record Origin(
        String address, String cluster, long revision, long peak, boolean exact, long complete, boolean rolledBack) {
    /** The origin of an empty target. */
    static final Origin NONE = new Origin("", "", 0, 0, true, 0, false);

    /** This format has only the address. Its copies have no revisions of the source. */
    private static final int FIRST_FORMAT = 1;

    private static final int FORMAT = 2;

    /** Reads the beginning of a checkpoint. */
    static Origin read(DataInputStream in) throws IOException {
        return switch (in.readInt()) {
            case FIRST_FORMAT -> new Origin(in.readUTF(), "", 0, 0, false, 0, false);
            case FORMAT ->
                new Origin(
                        in.readUTF(),
                        in.readUTF(),
                        in.readLong(),
                        in.readLong(),
                        in.readBoolean(),
                        in.readLong(),
                        in.readBoolean());
            default -> throw new IOException("unknown format");
        };
    }

    void write(DataOutputStream out) throws IOException {
        out.writeInt(FORMAT);
        out.writeUTF(address);
        out.writeUTF(cluster);
        out.writeLong(revision);
        out.writeLong(peak);
        out.writeBoolean(exact);
        out.writeLong(complete);
        out.writeBoolean(rolledBack);
    }

    Origin reached(long other) {
        return new Origin(address, cluster, Math.max(revision, other), peak, exact, complete, rolledBack);
    }

    Origin withPeak(long other) {
        return new Origin(address, cluster, revision, other, exact, complete, rolledBack);
    }

    /** The origin after a whole pass that began at a revision. */
    Origin settled(long start) {
        return new Origin(address, cluster, revision, peak, true, start, false);
    }

    /** The origin after all changes up to a revision were copied. */
    Origin completed(long through) {
        return new Origin(address, cluster, revision, peak, exact, Math.max(complete, through), rolledBack);
    }

    Origin asRolledBack() {
        return new Origin(address, cluster, revision, peak, exact, complete, true);
    }
}
