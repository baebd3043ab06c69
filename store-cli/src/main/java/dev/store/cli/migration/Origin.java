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
 */
record Origin(String address, String cluster, long revision, long peak, boolean exact) {
    /** The origin of an empty target. */
    static final Origin NONE = new Origin("", "", 0, 0, true);

    /** This format has only the address. Its copies have no revisions of the source. */
    private static final int FIRST_FORMAT = 1;

    private static final int FORMAT = 2;

    /** Reads the beginning of a checkpoint. */
    static Origin read(DataInputStream in) throws IOException {
        return switch (in.readInt()) {
            case FIRST_FORMAT -> new Origin(in.readUTF(), "", 0, 0, false);
            case FORMAT -> new Origin(in.readUTF(), in.readUTF(), in.readLong(), in.readLong(), in.readBoolean());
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
    }

    Origin reached(long other) {
        return new Origin(address, cluster, Math.max(revision, other), peak, exact);
    }

    Origin withPeak(long other) {
        return new Origin(address, cluster, revision, other, exact);
    }

    Origin asExact() {
        return new Origin(address, cluster, revision, peak, true);
    }
}
