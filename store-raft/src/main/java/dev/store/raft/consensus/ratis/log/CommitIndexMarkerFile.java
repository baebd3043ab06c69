package dev.store.raft.consensus.ratis.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A marker file, outside the log, with the highest commit index that this member has seen. An entry that is committed
 * here is on this disk, and stays in the log or in a snapshot. A log that ends before this index has therefore lost
 * acknowledged entries, whichever member is the leader by then.
 *
 * <p>Ratis 3.3.1 deletes an open segment whose first block reads as zeros (LogSegment.readSegmentFile). The leader then
 * waits forever for the entries that this member had acknowledged. The marker is written periodically and is not
 * synced. It may be stale, but it is never ahead of what was synced to the log.
 */
public final class CommitIndexMarkerFile {
    private static final Logger LOG = LoggerFactory.getLogger(CommitIndexMarkerFile.class);
    private static final String FILE = "COMMITTED";

    private final Path file;
    private final LongSupplier committed;
    private long recorded;

    /**
     * @param committed supplies the commit index that this member knows
     */
    public CommitIndexMarkerFile(Path dataDirectory, LongSupplier committed) {
        this.file = dataDirectory.resolve(FILE);
        this.committed = committed;
        this.recorded = read(dataDirectory);
    }

    /** Reads the commit index from the marker in a data directory; -1 if the marker is missing or invalid. */
    public static long read(Path dataDirectory) {
        Path file = dataDirectory.resolve(FILE);
        try {
            String[] words = Files.readString(file).strip().split(" ", -1);
            return words.length == 2 && words[1].equals(checksum(words[0])) ? Long.parseLong(words[0]) : -1;
        } catch (IOException | NumberFormatException e) {
            return -1;
        }
    }

    /** Writes the current commit index if it has advanced. */
    public void update() {
        long now = committed.getAsLong();
        if (now <= recorded) {
            return;
        }
        String text = Long.toString(now);
        Path temporary = file.resolveSibling(FILE + ".tmp");
        try {
            Files.writeString(temporary, text + " " + checksum(text) + "\n");
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            recorded = now;
        } catch (IOException e) {
            LOG.warn("{}: cannot record the commit index: {}", file, e.toString());
        }
    }

    private static String checksum(String text) {
        CRC32C checksum = new CRC32C();
        checksum.update(text.getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(checksum.getValue());
    }
}
