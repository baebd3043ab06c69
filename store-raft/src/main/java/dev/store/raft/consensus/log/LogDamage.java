package dev.store.raft.consensus.log;

import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Locates the corruption that makes Ratis refuse to open the log. The error of Ratis 3.3.0 names neither the file nor
 * the offset ({@code SegmentedRaftLogReader.decodeEntry}). Only closed segments are searched, because
 * {@link LogTailRepair} has already checked the open one.
 */
public final class LogDamage {
    private static final Pattern CLOSED = Pattern.compile("log_(\\d+)-(\\d+)");
    private static final int HEADER_BYTES = 8;

    private LogDamage() {}

    /** Describes where the closed segments are damaged, and what to do; null if they are intact. */
    public static @Nullable String find(Path logDirectory, String member) {
        try {
            List<Path> files = Directories.list(logDirectory).stream()
                    .filter(file ->
                            CLOSED.matcher(file.getFileName().toString()).matches())
                    .sorted(Comparator.comparingLong(LogDamage::first))
                    .toList();
            for (Path file : files) {
                String damage = damage(file);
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

    private static @Nullable String damage(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        LogRecords records = new LogRecords(bytes);
        long next = first(file);
        int at = HEADER_BYTES;
        while (next <= last(file)) {
            LogRecords.Frame frame = at < bytes.length ? records.read(at) : null;
            if (frame == null || frame.index() != next) {
                return "log file " + file + ": damaged at byte " + at + " (expected: entry " + next + " of "
                        + last(file) + ")";
            }
            at = frame.end();
            next++;
        }
        return null;
    }

    private static long first(Path file) {
        return number(file, 1);
    }

    private static long last(Path file) {
        return number(file, 2);
    }

    private static long number(Path file, int group) {
        Matcher name = CLOSED.matcher(file.getFileName().toString());
        return name.matches() ? Long.parseLong(name.group(group)) : -1;
    }
}
