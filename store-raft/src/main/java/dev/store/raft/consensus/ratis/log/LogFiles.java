package dev.store.raft.consensus.ratis.log;

import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/** Reads the segments of a Raft log without Ratis, verifies their checksums, and changes nothing. */
public final class LogFiles {
    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_)?(\\d{1,18})(?:-(\\d{1,18}))?");
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);

    /** Far above the size at which Ratis starts a new segment. */
    private static final long MAX_SEGMENT_BYTES = 256 << 20;

    private static final int MAX_LISTINGS = 5;

    private LogFiles() {}

    /**
     * Where reading stopped.
     *
     * @param next the index after the last entry that was delivered
     * @param damage why entries from there on are unreadable; null at the end of the log, or at a torn write
     */
    public record End(long next, @Nullable String damage) {
        /** Describes the damage, given that the log is known to have reached an index; null if there is none. */
        public @Nullable String damage(Path logDirectory, long reached) {
            return damage != null || next > reached
                    ? damage
                    : "log " + logDirectory + ": entry " + next + " is damaged or missing";
        }
    }

    /** A segment file. The last index of the open segment is {@link Long#MAX_VALUE}. */
    private record Segment(Path file, long first, long last) {}

    /** The index at which the log starts; -1 if it has no segments. */
    public static long firstIndex(Path logDirectory) throws IOException {
        return segments(logDirectory).stream().mapToLong(Segment::first).min().orElse(-1);
    }

    /** Delivers the entries from an index on, in order and without gaps. Damage to earlier entries is ignored. */
    public static End read(Path logDirectory, long from, Consumer<LogEntryProto> to) throws IOException {
        return readAll(logDirectory, segments(logDirectory), from, to);
    }

    private static End readAll(Path logDirectory, List<Segment> segments, long from, Consumer<LogEntryProto> to)
            throws IOException {
        End end = new End(from, null);
        for (Segment segment : segments) {
            if (end.damage() == null && segment.last() >= end.next()) {
                end = segment.first() > end.next()
                        ? new End(
                                end.next(),
                                "log " + logDirectory + ": entries " + end.next() + " to " + (segment.first() - 1)
                                        + " are missing")
                        : read(segment, end.next(), to);
            }
        }
        return end;
    }

    /**
     * Like {@link #read(Path, long, Consumer)}, for the log of a running member, which renames its open segment when a term ends.
     * It also reads the {@link PurgedSegments}.
     */
    public static End readWhileWritten(Path logDirectory, long from, Consumer<LogEntryProto> to) throws IOException {
        long[] next = {from};
        for (int attempt = 1; ; attempt++) {
            try {
                return readAll(logDirectory, withPurged(logDirectory), next[0], to.andThen(entry -> next[0]++));
            } catch (NoSuchFileException e) {
                if (attempt == MAX_LISTINGS) {
                    throw e;
                }
            }
        }
    }

    private static End read(Segment segment, long from, Consumer<LogEntryProto> to) throws IOException {
        if (Files.size(segment.file()) > MAX_SEGMENT_BYTES) {
            return damaged(segment, MAX_SEGMENT_BYTES, from);
        }
        byte[] bytes = Files.readAllBytes(segment.file());
        LogRecords records = new LogRecords(bytes);
        boolean hasHeader = Arrays.equals(Arrays.copyOf(bytes, HEADER.length), HEADER);
        int at = hasHeader ? HEADER.length : 0;
        long next = from;
        while (next <= segment.last()) {
            LogRecords.Frame frame = records.read(at);
            if (frame != null && frame.index() <= next) {
                if (frame.index() == next) {
                    to.accept(frame.entry());
                    next++;
                }
                at = frame.end();
                continue;
            }
            int resumed = records.firstAfter(at, next - 1);
            LogRecords.Frame later = resumed < 0 ? null : records.read(resumed);
            if (later == null || later.index() != next || next == segment.first()) {
                boolean torn = segment.last() == Long.MAX_VALUE
                        && (later == null
                                || LogTailRepair.neverSynced(segment.file(), next - 1, records.lastIndexFrom(resumed)));
                return torn ? new End(next, null) : damaged(segment, at, next);
            }
            at = resumed;
        }
        return new End(next, null);
    }

    private static End damaged(Segment segment, long offset, long next) {
        return new End(
                next, "log file " + segment.file() + ": damaged at byte " + offset + " (expected: entry " + next + ")");
    }

    /** A segment is linked before it is purged, so this order of the two listings misses none. */
    private static List<Segment> withPurged(Path logDirectory) throws IOException {
        List<Segment> segments = segments(logDirectory);
        for (ClosedSegment purged : ClosedSegment.newestFirst(logDirectory, PurgedSegments.PREFIX)) {
            segments.add(new Segment(purged.file(), purged.first(), purged.last()));
        }
        segments.sort(Comparator.comparingLong(Segment::first));
        return segments;
    }

    private static List<Segment> segments(Path logDirectory) throws IOException {
        List<Segment> segments = new ArrayList<>();
        for (Path file : Directories.list(logDirectory)) {
            Matcher name = NAME.matcher(file.getFileName().toString());
            if (name.matches()) {
                segments.add(new Segment(
                        file,
                        Long.parseLong(name.group(1)),
                        name.group(2) == null ? Long.MAX_VALUE : Long.parseLong(name.group(2))));
            }
        }
        segments.sort(Comparator.comparingLong(Segment::first));
        return segments;
    }
}
