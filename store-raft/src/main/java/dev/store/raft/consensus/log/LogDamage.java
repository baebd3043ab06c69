package dev.store.raft.consensus.log;

import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Locates the corruption that makes Ratis refuse to open the log. The error of Ratis 3.3.0 names neither the file nor
 * the offset ({@code SegmentedRaftLogReader.decodeEntry}). Only closed segments are searched, because
 * {@link LogTailRepair} has already checked the open one.
 */
public final class LogDamage {
    private static final int HEADER_BYTES = 8;

    private LogDamage() {}

    /** Describes where the closed segments are damaged, and what to do; null if they are intact. */
    public static @Nullable String find(Path logDirectory, String member) {
        try {
            List<ClosedSegment> segments = Directories.list(logDirectory).stream()
                    .flatMap(file -> ClosedSegment.of(file).stream())
                    .sorted(Comparator.comparingLong(ClosedSegment::first))
                    .toList();
            for (ClosedSegment segment : segments) {
                String damage = damage(segment);
                if (damage != null) {
                    return damage
                            + ". Its entries may be lost on this member, but the other members have them."
                            + " Run store member remove "
                            + member + "; then empty the data directory, start the node with cluster.join: true,"
                            + " and run store member add " + member;
                }
            }
            return null;
        } catch (IOException e) {
            // A file that cannot be opened right now is not known to be damaged.
            return null;
        }
    }

    private static @Nullable String damage(ClosedSegment segment) throws IOException {
        byte[] bytes = Files.readAllBytes(segment.file());
        LogRecords records = new LogRecords(bytes);
        long next = segment.first();
        int at = HEADER_BYTES;
        while (next <= segment.last()) {
            LogRecords.Frame frame = at < bytes.length ? records.read(at) : null;
            if (frame == null || frame.index() != next) {
                return "log file " + segment.file() + ": damaged at byte " + at + " (expected: entry " + next + " of "
                        + segment.last() + ")";
            }
            at = frame.end();
            next++;
        }
        return null;
    }
}
