package dev.store.raft.consensus.ratis.log;

import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A marker file next to the log that records a range of entries before they are synced together.
 *
 * <p>The pages of these entries reach the disk in any order, so a power loss may leave a hole with valid records after
 * it. Without the marker, that would look like corruption among acknowledged entries, although none of them was
 * acknowledged. Ratis syncs several entries at once when they arrive faster than the disk syncs, as on a follower that
 * catches up. A single entry needs no marker.
 */
final class SyncMarkerFile {
    private static final Logger LOG = LoggerFactory.getLogger(SyncMarkerFile.class);
    private static final String FILE = "SYNCING";
    /**
     * The fixed size of the marker, so that a write replaces all of the previous one. It is smaller than a disk sector.
     */
    private static final int BYTES = 64;

    private final Path logDirectory;
    private Range recorded;

    /** The entries with {@code after < index <= through}. */
    record Range(long after, long through) {
        static final Range NONE = new Range(-1, -1);

        boolean holds(long first, long last) {
            return after < first && last <= through;
        }
    }

    SyncMarkerFile(Path logDirectory) {
        this.logDirectory = logDirectory;
        this.recorded = read(logDirectory);
    }

    /**
     * Updates the marker before a sync. Called by the log writer thread.
     *
     * @param synced the last index that is already synced
     * @param written the last index that this sync covers
     */
    void beforeSync(long synced, long written) {
        boolean several = written - synced > 1;
        // If the log was truncated and continues from a lower index, the recorded range no longer applies.
        if (several || written <= recorded.through()) {
            write(several ? new Range(synced, written) : Range.NONE);
        }
    }

    private void write(Range range) {
        if (range.equals(recorded)) {
            return;
        }
        String text = range.after() + " " + range.through();
        String line = text + " " + checksum(text);
        Path file = logDirectory.resolve(FILE);
        byte[] padded = (line + " ".repeat(Math.max(0, BYTES - line.length()))).getBytes(StandardCharsets.US_ASCII);
        try {
            boolean isNew = !Files.exists(file);
            try (FileChannel open = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                open.write(ByteBuffer.wrap(padded));
                open.force(false);
            }
            if (isNew) {
                Directories.syncOne(logDirectory);
            }
            recorded = range;
        } catch (IOException e) {
            // Either the log write fails too, or a torn write of these entries is later refused like any other damage.
            LOG.warn("{}: cannot write the file: {}", file, e.toString());
        }
    }

    /** Reads the recorded range; {@link Range#NONE} if the marker is missing or invalid. */
    static Range read(Path logDirectory) {
        try {
            String[] words = Files.readString(logDirectory.resolve(FILE), StandardCharsets.US_ASCII)
                    .strip()
                    .split(" ", -1);
            return words.length == 3 && words[2].equals(checksum(words[0] + " " + words[1]))
                    ? new Range(Long.parseLong(words[0]), Long.parseLong(words[1]))
                    : Range.NONE;
        } catch (IOException | NumberFormatException e) {
            return Range.NONE;
        }
    }

    private static String checksum(String text) {
        CRC32C checksum = new CRC32C();
        checksum.update(text.getBytes(StandardCharsets.US_ASCII));
        return Long.toHexString(checksum.getValue());
    }
}
