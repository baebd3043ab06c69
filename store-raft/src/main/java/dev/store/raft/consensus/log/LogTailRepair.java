package dev.store.raft.consensus.log;

import dev.store.raft.ReplicaException;
import dev.store.raft.consensus.folder.Folders;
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
 * Looks at the open file of the Raft log before Ratis does, because Ratis' own policies are both wrong after a loss of
 * power: one refuses a record that was half written, which is harmless, and the other silently drops everything after any
 * damage, which may be acknowledged.
 *
 * <p>A record that does not read is cut off if nothing valid follows it: it was being written when the power went, so it
 * was never acknowledged. Where something valid follows, the damage lies in the middle of what may be acknowledged, and
 * the member must not start, unless all of it was being synced together ({@link SyncNote}).
 */
public final class LogTailRepair {
    private static final Logger LOG = LoggerFactory.getLogger(LogTailRepair.class);
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.UTF_8);
    private static final String OPEN_PREFIX = "log_inprogress_";

    private LogTailRepair() {}

    /**
     * Repairs the open file of a log, if there is one.
     *
     * @return the last log index in it; -1 if there is none
     * @throws ReplicaException if it is damaged in a way that cannot be repaired
     */
    public static long repair(Path logFolder, String member) throws IOException {
        long last = -1;
        for (Path file : Folders.list(logFolder)) {
            if (file.getFileName().toString().startsWith(OPEN_PREFIX)) {
                last = repairFile(file, member);
                // A killed process may have written entries without syncing them. Ratis counts all that it loads as
                // synced.
                Folders.syncOne(file);
            }
        }
        return last;
    }

    /**
     * Sets the open file of a log aside if it ends before the newest snapshot, which holds everything in it: its end was
     * lost, since nothing is applied that is not in the log of this member. Ratis 3.3.0 drops the closed files then, but
     * goes on writing to the open one, where each entry is refused for the gap before it
     * (SegmentedRaftLog.loadLogSegments).
     *
     * @param last log index in the open file, as its repair told; -1 for none
     * @param snapshotIndex log index of the snapshot; -1 for none
     */
    public static void setAsideCovered(Path logFolder, long last, long snapshotIndex) throws IOException {
        if (last < 0 || last >= snapshotIndex) {
            return;
        }
        for (Path file : Folders.list(logFolder)) {
            if (file.getFileName().toString().startsWith(OPEN_PREFIX)) {
                Files.move(file, Quarantine.covered(file, last));
                Folders.syncOne(logFolder);
                LOG.warn(
                        "{}: ends at log index {}, before the snapshot at {} that holds all of it; set aside",
                        file,
                        last,
                        snapshotIndex);
            }
        }
    }

    private static long repairFile(Path file, String member) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        if (bytes.length < HEADER.length || !Arrays.equals(bytes, 0, HEADER.length, HEADER, 0, HEADER.length)) {
            refuseContent(file, bytes, member);
            // Ratis itself accepts a header that is only partly written, and refuses every other one.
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
            throw new ReplicaException(file + ": damaged at byte " + at + ", after log index " + lastIndex
                    + ", and valid records follow from byte " + resumed + " (expected: none). Records that were"
                    + " acknowledged may be lost on this member. " + replace(member));
        }
        truncate(file, at);
        LOG.warn("{}: half a record after log index {} cut off at byte {}", file, lastIndex, at);
        return lastIndex;
    }

    /** Whether nothing behind an index can have been acknowledged, though whole records are there. */
    private static boolean neverSynced(Path file, long lastWhole, long lastSeen) {
        Path folder = file.getParent();
        String first = file.getFileName().toString().substring(OPEN_PREFIX.length());
        long torn = lastWhole >= 0 || !first.matches("\\d{1,18}") ? lastWhole + 1 : Long.parseLong(first);
        return folder != null && SyncNote.read(folder).holds(torn, lastSeen);
    }

    /**
     * The header is synced before the first record is written. Of a file without one Ratis 3.3.0 reads nothing, and then
     * deletes it (LogSegment.readSegmentFile), whatever follows.
     */
    private static void refuseContent(Path file, byte[] bytes, String member) {
        int header = Math.min(bytes.length, HEADER.length);
        if (!isZero(bytes, header)) {
            throw new ReplicaException(
                    file + ": has no whole header (expected: RaftLog1), but content after it. Records"
                            + " that were acknowledged may be lost on this member. " + replace(member));
        }
    }

    private static String replace(String member) {
        return "Remove member \"" + member
                + "\" from the cluster, empty its data folder, start it to join, and add it again";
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
        // What is cut off is kept, so that nothing is ever destroyed by a repair.
        byte[] bytes = Files.readAllBytes(file);
        Path kept = Quarantine.cut(file, length);
        Files.write(kept, Arrays.copyOfRange(bytes, length, bytes.length));
        try (RandomAccessFile writable = new RandomAccessFile(file.toFile(), "rw")) {
            writable.setLength(length);
            writable.getFD().sync();
        }
        Path folder = file.getParent();
        if (folder != null) {
            Folders.syncOne(folder);
        }
    }

    /** The log indexes in a file, for tests and diagnosis. */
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
