package dev.store.raft.consensus.log;

import dev.store.raft.consensus.folder.Folders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How far the log is cut after a snapshot. Ratis counts entries only, and 10,000 of them may be gigabytes; nor does it know
 * that a follower which was just sent a snapshot needs the log from there on, without which it would be sent the next one,
 * again and again.
 */
public final class LogRetention {
    private static final long NONE = -1;
    private static final Pattern CLOSED_FILE = Pattern.compile("log_(\\d+)-(\\d+)");

    private final Path logFolder;
    private final long entriesKept;
    private final long bytesKept;
    private final LogNeeds needs;
    /** What Ratis has as the index of its snapshot: told a lower one, it closes the log of this member. */
    private long known = NONE;

    /**
     * @param entriesKept entries kept before a snapshot
     * @param bytesKept most bytes of them
     */
    public LogRetention(Path logFolder, long entriesKept, long bytesKept, LogNeeds needs) {
        this.logFolder = logFolder;
        this.entriesKept = entriesKept;
        this.bytesKept = bytesKept;
        this.needs = needs;
    }

    /** A file of the log that is written no more. */
    private record Closed(long first, long last, long bytes) {}

    /** Ratis goes on from this snapshot: at a start, or after one of another member was installed. */
    public void goOnFrom(long snapshotIndex) {
        known = snapshotIndex;
    }

    /** The last log index that can go after a snapshot; -1 if none can. Called by the thread that applies. */
    public long cut(long snapshotIndex, long snapshotBytes) throws IOException {
        long cut = wanted(snapshotIndex, snapshotBytes);
        if (cut < known) {
            return NONE;
        }
        known = cut;
        return cut;
    }

    private long wanted(long snapshotIndex, long snapshotBytes) throws IOException {
        List<Closed> files = closedUpTo(snapshotIndex);
        long wanted = Math.max(Math.max(snapshotIndex - entriesKept, beyond(files, bytesKept)), -1);
        long start = files.isEmpty()
                ? snapshotIndex + 1
                : files.get(files.size() - 1).first();
        // Ratis also needs the entry before the first one that it sends, for its term
        // (LogAppender.shouldInstallSnapshot).
        long needed = needs.firstFrom(start) - 2;
        if (needed >= wanted) {
            return wanted;
        }
        // Whoever takes the log more slowly than it grows by as much as the state is better off with a new snapshot.
        return Math.min(wanted, Math.max(needed, beyond(files, Math.max(bytesKept, snapshotBytes))));
    }

    /** The last index in the newest file that is too much; -1 if there is none. */
    private static long beyond(List<Closed> newestFirst, long bytes) {
        long sum = 0;
        for (Closed file : newestFirst) {
            sum += file.bytes();
            if (sum > bytes) {
                return file.last();
            }
        }
        return -1;
    }

    private List<Closed> closedUpTo(long snapshotIndex) throws IOException {
        List<Closed> files = new ArrayList<>();
        for (Path file : Folders.list(logFolder)) {
            Matcher name = CLOSED_FILE.matcher(file.getFileName().toString());
            if (name.matches() && Long.parseLong(name.group(2)) <= snapshotIndex) {
                files.add(new Closed(
                        Long.parseLong(name.group(1)),
                        Long.parseLong(name.group(2)),
                        file.toFile().length()));
            }
        }
        files.sort(Comparator.comparingLong(Closed::first).reversed());
        return files;
    }
}
