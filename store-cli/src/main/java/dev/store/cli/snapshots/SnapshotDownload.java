package dev.store.cli.snapshots;

import dev.store.api.internal.Sha256;
import dev.store.api.v1.SnapshotChunk;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Text;
import java.io.Closeable;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.HexFormat;

/** Receives the chunks of a snapshot, verifies their checksum and shows progress. */
final class SnapshotDownload implements Closeable {
    private static final long PROGRESS_NANOS = 200_000_000;

    private final SnapshotTarget target;
    private final Context context;
    private final MessageDigest digest;
    private long bytes;
    private long expectedBytes;
    private long revision;
    private boolean maybeBehind;
    private String sha256 = "";
    private byte[] expectedSha256 = {};
    private long shownAt = System.nanoTime();
    private boolean shown;

    SnapshotDownload(SnapshotTarget target, Context context) {
        this.target = target;
        this.context = context;

        this.digest = Sha256.newDigest();
    }

    void add(SnapshotChunk chunk) throws IOException {
        if (chunk.hasHead()) {
            revision = chunk.getHead().getHeader().getRevision();
            expectedBytes = chunk.getHead().getExpectedBytes();
            maybeBehind = chunk.getHead().getMaybeBehind();
        }
        byte[] data = chunk.getData().toByteArray();
        target.write(data);
        digest.update(data);
        bytes += data.length;
        if (!chunk.getSha256().isEmpty()) {
            expectedSha256 = chunk.getSha256().toByteArray();
        }
        progress();
    }

    /** Verifies the checksum, syncs the file and renames it to its final name. */
    void complete() throws IOException {
        byte[] computed = digest.digest();
        sha256 = HexFormat.of().formatHex(computed);
        if (!MessageDigest.isEqual(computed, expectedSha256)) {
            throw new LocalFailure(
                    "SNAPSHOT_DAMAGED",
                    "the snapshot is corrupt or truncated: sha256 " + sha256 + " (expected: "
                            + (expectedSha256.length == 0
                                    ? "a checksum at the end of the stream"
                                    : HexFormat.of().formatHex(expectedSha256))
                            + ")",
                    "No usable snapshot was saved. Try again, or choose another member with --endpoints.",
                    ExitCode.FAILED);
        }
        target.commit();
        clear();
    }

    long bytes() {
        return bytes;
    }

    long revision() {
        return revision;
    }

    /** Returns whether the snapshot may lack acknowledged writes. */
    boolean maybeBehind() {
        return maybeBehind;
    }

    String sha256() {
        return sha256;
    }

    private void progress() {
        if (!context.terminal().err() || System.nanoTime() - shownAt < PROGRESS_NANOS) {
            return;
        }
        shownAt = System.nanoTime();
        shown = true;
        String percent = expectedBytes > 0 ? ", " + Math.min(99, 100 * bytes / expectedBytes) + " %" : "";
        context.err().print("\r" + Text.bytes(bytes) + percent + "   ");
        context.err().flush();
    }

    private void clear() {
        if (shown) {
            context.err().print("\r                              \r");
            shown = false;
            context.err().flush();
        }
    }

    @Override
    public void close() throws IOException {
        clear();
        target.close();
    }
}
