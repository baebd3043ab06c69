package dev.store.raft.consensus.ratis.log;

import dev.store.raft.ReplicaException;
import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a torn write at the end of the open log segment (the log file that is being appended to), before Ratis reads
 * it. Ratis has two policies for a corrupt log, and both are wrong after a power loss. One refuses to open a log with a
 * partly written record, although such a record is harmless. The other silently drops everything after any damage,
 * which may include acknowledged entries.
 *
 * <p>An invalid record is truncated if no valid record follows it: it was being written when the power failed, so it
 * was never acknowledged. If a valid record follows, the damage is in the middle of entries that may be acknowledged,
 * and the member must not start. The exception is when all those entries belonged to one unfinished sync
 * ({@link SyncMarkerFile}).
 */
public final class LogTailRepair {
    private static final Logger LOG = LoggerFactory.getLogger(LogTailRepair.class);
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.UTF_8);
    private static final String OPEN_PREFIX = "log_inprogress_";

    private LogTailRepair() {}

    /**
     * Repairs the open segment of a log, if there is one.
     *
     * @return the last log index in the segment; -1 if there is none
     * @throws ReplicaException if the damage cannot be repaired
     */
    public static long repair(Path logDirectory) throws IOException {
        long last = -1;
        for (Path file : Directories.list(logDirectory)) {
            if (file.getFileName().toString().startsWith(OPEN_PREFIX)) {
                last = repairFile(file);
                // A killed process may have written entries without syncing them. Ratis counts all that it loads as
                // synced.
                Directories.syncOne(file);
            }
        }
        return last;
    }

    /**
     * Quarantines the open segment if it ends before the latest snapshot, which covers all its entries. The segment's
     * end must have been lost, because a member applies only entries that are in its log. Ratis 3.3.1 then drops the
     * closed segments but keeps writing to the open one, which rejects every entry because of the gap
     * (SegmentedRaftLog.loadLogSegments).
     *
     * @param last the last index in the open segment, as returned by {@link #repair}; -1 for none
     * @param snapshotIndex the index of the snapshot; -1 for none
     */
    public static void quarantineCovered(Path logDirectory, long last, long snapshotIndex) throws IOException {
        if (last < 0 || last >= snapshotIndex) {
            return;
        }
        for (Path file : Directories.list(logDirectory)) {
            if (file.getFileName().toString().startsWith(OPEN_PREFIX)) {
                Files.move(file, Quarantine.covered(file, last));
                Directories.syncOne(logDirectory);
                LOG.warn(
                        "{}: ends at log index {}, and is covered by the snapshot at {}; moved aside",
                        file,
                        last,
                        snapshotIndex);
            }
        }
    }

    private static long repairFile(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        if (bytes.length < HEADER.length || !Arrays.equals(bytes, 0, HEADER.length, HEADER, 0, HEADER.length)) {
            refuseContent(file, bytes);
            // Ratis itself accepts a partly written header, and refuses any other invalid header.
            return -1;
        }
        LogRecords records = new LogRecords(bytes);
        int at = HEADER.length;
        long lastIndex = -1;
        while (at < bytes.length && bytes[at] != 0) {
            LogRecords.Frame frame = records.read(at);
            if (frame == null || (lastIndex >= 0 && frame.index() != lastIndex + 1)) {
                break;
            }
            lastIndex = frame.index();
            at = frame.end();
        }
        if (isZero(bytes, at)) {
            return lastIndex;
        }
        int resumed = records.firstAfter(at + 1, lastIndex);
        if (resumed >= 0 && !neverSynced(file, lastIndex, records.lastIndexFrom(resumed))) {
            throw LogDamage.refusal(file + ": damaged at byte " + at + ", after log index " + lastIndex
                    + ", and valid records follow from byte " + resumed + " (expected: none). Records that were"
                    + " acknowledged may be lost on this member");
        }
        truncate(file, at);
        LOG.warn("{}: torn record after log index {} truncated at byte {}", file, lastIndex, at);
        return lastIndex;
    }

    /**
     * Whether the entries after {@code lastWhole} belonged to an unfinished sync, so that even the valid ones were
     * never acknowledged.
     */
    static boolean neverSynced(Path file, long lastWhole, long lastSeen) {
        Path directory = file.getParent();
        String first = file.getFileName().toString().substring(OPEN_PREFIX.length());
        long torn = lastWhole >= 0 || !first.matches("\\d{1,18}") ? lastWhole + 1 : Long.parseLong(first);
        return directory != null && SyncMarkerFile.read(directory).holds(torn, lastSeen);
    }

    /**
     * Refuses a segment with content but no valid header, because the header is synced before the first record is
     * written. Ratis 3.3.1 would read nothing from such a file and then delete it, whatever it holds
     * (LogSegment.readSegmentFile).
     */
    private static void refuseContent(Path file, byte[] bytes) {
        int header = Math.min(bytes.length, HEADER.length);
        if (!isZero(bytes, header)) {
            throw LogDamage.refusal(file + ": has content but no valid header (expected: RaftLog1). Records that were"
                    + " acknowledged may be lost on this member");
        }
    }

    private static boolean isZero(byte[] bytes, int from) {
        for (int i = from; i < bytes.length; i++) {
            if (bytes[i] != 0) {
                return false;
            }
        }
        return true;
    }

    private static void truncate(Path file, int length) throws IOException {
        // The truncated bytes are kept, so that a repair never destroys data.
        byte[] bytes = Files.readAllBytes(file);
        Path kept = Quarantine.cut(file, length);
        Files.write(kept, Arrays.copyOfRange(bytes, length, bytes.length));
        try (RandomAccessFile writable = new RandomAccessFile(file.toFile(), "rw")) {
            writable.setLength(length);
            writable.getFD().sync();
        }
        Path directory = file.getParent();
        if (directory != null) {
            Directories.syncOne(directory);
        }
    }

    /** The log indexes in a segment, for tests and diagnosis. */
    static List<Long> indexes(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        LogRecords records = new LogRecords(bytes);
        List<Long> indexes = new ArrayList<>();
        int at = HEADER.length;
        while (at < bytes.length && bytes[at] != 0) {
            LogRecords.Frame frame = records.read(at);
            if (frame == null) {
                break;
            }
            indexes.add(frame.index());
            at = frame.end();
        }
        return indexes;
    }
}
