package dev.store.raft.consensus.ratis.log;

import dev.store.raft.keyspace.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A marker file next to the log with the position of the last applied entry, up to which {@link LogReplay} recovers the state. It
 * holds the term and the index (8 bytes each, big-endian), and their CRC32C.
 *
 * <p>The apply thread overwrites it after each entry, without a sync. It is therefore exact after a crash of the process, and may be
 * older or missing after a power failure. The member then gets the remaining entries from a leader.
 */
public final class AppliedMarkerFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AppliedMarkerFile.class);
    private static final String FILE = "APPLIED";
    private static final int POSITION_BYTES = 2 * Long.BYTES;
    private static final int BYTES = POSITION_BYTES + Integer.BYTES;

    private final ByteBuffer buffer = ByteBuffer.allocate(BYTES);
    private final @Nullable FileChannel file;

    /** Opens the marker for writing, and keeps its content. A member that cannot write it still works. */
    public AppliedMarkerFile(Path logDirectory) {
        FileChannel opened = null;
        try {
            opened = FileChannel.open(logDirectory.resolve(FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            LOG.warn("after a crash, this member will need a leader to recover its state: {}", e.toString());
        }
        this.file = opened;
    }

    /** Reads the recorded position; {@link LogPosition#NONE} if the marker is missing or invalid. */
    public static LogPosition read(Path logDirectory) {
        try (var in = Files.newInputStream(logDirectory.resolve(FILE))) {
            ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(BYTES));
            return bytes.limit() == BYTES && bytes.getInt(POSITION_BYTES) == checksum(bytes)
                    ? new LogPosition(bytes.getLong(), bytes.getLong())
                    : LogPosition.NONE;
        } catch (IOException e) {
            return LogPosition.NONE;
        }
    }

    /** Records an applied entry. Called by the apply thread. */
    public void record(long term, long index) {
        if (file == null) {
            return;
        }
        try {
            buffer.clear().putLong(term).putLong(index);
            int _ = file.write(buffer.putInt(checksum(buffer)).flip(), 0);
        } catch (IOException e) {
            LOG.debug("cannot record the applied index", e);
        }
    }

    private static int checksum(ByteBuffer marker) {
        CRC32C checksum = new CRC32C();
        checksum.update(marker.slice(0, POSITION_BYTES));
        return (int) checksum.getValue();
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            LOG.debug("cannot close the marker of the applied index", e);
        }
    }
}
