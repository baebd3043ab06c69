package dev.store.raft.consensus.recovery;

import dev.store.raft.keyspace.EntryGuard;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.LogBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the entry that is being applied in a marker file in the data directory, to diagnose crash loops. An entry
 * that crashes the process does so again at each start, on every member. The marker lets the next start name that
 * entry, so that the operator can make all members skip it.
 *
 * <p>An entry is identified by its index and its timestamp, so that an entry of a different log never matches.
 */
public final class CrashLoopGuard implements EntryGuard {
    private static final Logger LOG = LoggerFactory.getLogger(CrashLoopGuard.class);

    /** Larger commands are not printed, because they would flood the log output. */
    private static final int SHOWN_BYTES = 400;

    private static final int SHOWN_COMMANDS = 3;
    private static final long NONE = -1;

    private final Path path;
    private final String skippedEntry;
    private final Consumer<String> warnings;
    private final ByteBuffer marker = ByteBuffer.allocateDirect(3 * Long.BYTES);

    // Only the apply thread uses these fields. It opens the file at the first entry, when this process has locked the
    // data directory.
    private boolean opened;
    private @Nullable FileChannel file;
    private long crashedAtIndex = NONE;
    private long crashedAtTimestamp;
    private long crashes;

    /**
     * Creates the guard for a member.
     *
     * @param path the marker file
     * @param skippedEntry the name of an entry whose commands are skipped, or empty
     */
    public CrashLoopGuard(Path path, String skippedEntry) {
        this(path, skippedEntry, LOG::warn);
    }

    public CrashLoopGuard(Path path, String skippedEntry, Consumer<String> warnings) {
        this.path = path;
        this.skippedEntry = skippedEntry;
        this.warnings = warnings;
    }

    /** The name of an entry, as used in log messages and in {@code raft.step-over}. */
    public static String name(LogPosition position, LogBatch entry) {
        return position.index() + "@" + entry.getWallTimeMs();
    }

    @Override
    public boolean begin(LogPosition position, LogBatch entry) {
        if (!opened) {
            open();
        }
        if (!skippedEntry.isEmpty() && skippedEntry.equals(name(position, entry))) {
            warnings.accept("log entry " + skippedEntry + " is skipped because of raft.step-over: " + describe(entry));
            return false;
        }
        boolean again = position.index() == crashedAtIndex && entry.getWallTimeMs() == crashedAtTimestamp;
        if (again) {
            warnings.accept(
                    "applying log entry " + name(position, entry) + " again; this process crashed while applying it "
                            + (crashes == 1 ? "last time" : "the last " + crashes + " times") + ": " + describe(entry)
                            + "; if it crashes again, see \"Crash loop on a bad log entry\" in"
                            + " docs/operations/troubleshooting.md");
        }
        write(position.index(), entry.getWallTimeMs(), again ? crashes + 1 : 1);
        return true;
    }

    @Override
    public void end() {
        write(NONE, 0, 0);
    }

    private static String describe(LogBatch entry) {
        return entry.getCommandsCount() + " commands, "
                + entry.getCommandsList().stream()
                        .limit(SHOWN_COMMANDS)
                        .map(CrashLoopGuard::describe)
                        .collect(Collectors.joining(", "));
    }

    private static String describe(Command command) {
        String kind = command.getKindCase().name();
        return command.getSerializedSize() > SHOWN_BYTES
                ? kind + " of " + command.getSerializedSize() + " bytes"
                : kind + " " + command.toString().replaceAll("\\s+", " ").strip();
    }

    // The marker is only a diagnostic aid. A member that cannot write it still applies entries.

    private void open() {
        opened = true;
        try {
            file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            if (file.read(marker, 0) == marker.capacity()) {
                crashedAtIndex = marker.getLong(0);
                crashedAtTimestamp = marker.getLong(Long.BYTES);
                crashes = marker.getLong(2 * Long.BYTES);
            }
        } catch (IOException e) {
            LOG.warn("cannot open {}, so a crash during apply will not be traced to its log entry", path, e);
        }
    }

    private void write(long index, long stamp, long times) {
        if (file == null) {
            return;
        }
        try {
            marker.clear();
            marker.putLong(index).putLong(stamp).putLong(times).flip();
            int _ = file.write(marker, 0);
        } catch (IOException e) {
            LOG.debug("cannot record the entry that is being applied", e);
        }
    }
}
