package dev.store.raft.consensus.datadir;

import dev.store.raft.ReplicaException;
import dev.store.raft.ReplicaOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's data directory. Its files record which member owns it ({@value #IDENTITY}), ensure that only one process
 * uses it ({@value #LOCK}), and mark a state that diverged from the other members' ({@value #DIVERGED}).
 *
 * <p>A node that starts on another node's directory, or on an older copy of it, could vote twice in one term or lose
 * entries that it acknowledged. So a node refuses any directory that is not certainly its own.
 */
public final class DataDirectory implements AutoCloseable {
    /** The format version of the directory's contents. */
    public static final int FORMAT = 1;

    static final String IDENTITY = "IDENTITY";
    static final String LOCK = "LOCK";
    public static final String DIVERGED = "DIVERGED";

    /** The working directory of a restore in progress. */
    public static final String RESTORING = "unfinished-restore";

    /** What to do with a directory that cannot be used. It may hold the last copy of the data. */
    public static final String REPLACEMENT_ADVICE =
            "Keep the data directory; `store snapshot save FILE --from-data DIR`"
                    + " makes a backup from it. If the other members have a leader and your data, move the directory aside and"
                    + " start the member with a new one";

    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

    /** A process that is stopping releases its ports a moment before the lock. */
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(2);

    private static final long LOCK_RETRY_NANOS = 50_000_000;

    private final FileChannel channel;

    private DataDirectory(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * The owner of a data directory.
     *
     * @param raftId the member's id in the Raft log, see {@link RaftIds}
     */
    public record Identity(int format, String member, UUID groupId, long createdMs, String raftId) {
        /** The identity of a member whose Raft id is its name. */
        public Identity(int format, String member, UUID groupId, long createdMs) {
            this(format, member, groupId, createdMs, member);
        }

        String text() {
            return "format=" + format + "\nmember=" + member + "\ngroup=" + groupId + "\ncreated_ms=" + createdMs + "\n"
                    + (raftId.equals(member) ? "" : "raft_id=" + raftId + "\n");
        }
    }

    /** Reads the Raft id of the member that owns an initialized directory. */
    public static String raftId(Path directory) throws IOException {
        return read(directory.resolve(IDENTITY)).raftId();
    }

    /** The storage directory of Ratis. */
    public static Path raftDirectory(Path dataDirectory) {
        return dataDirectory.resolve("raft");
    }

    /** The directory that holds the log segments. */
    public static Path logDirectory(ReplicaOptions options) {
        return raftDirectory(options.dataDirectory())
                .resolve(options.groupId().toString())
                .resolve("current");
    }

    /** Ratis' copy of the last applied configuration; one without members if it is missing or unreadable. */
    public static RaftConfigurationProto appliedConfiguration(ReplicaOptions options) {
        try (InputStream in = Files.newInputStream(logDirectory(options).resolve("raft-meta.conf"))) {
            return LogEntryProto.parseFrom(in).getConfigurationEntry();
        } catch (IOException e) {
            return RaftConfigurationProto.getDefaultInstance();
        }
    }

    /**
     * Locks and checks the directory, and initializes it for this member if it is missing or empty.
     *
     * @throws ReplicaException if this member may not use it
     */
    public static DataDirectory open(ReplicaOptions options, Clock clock) {
        Path directory = options.dataDirectory();
        try {
            PrivateDirectory.prepare(directory);
            FileChannel channel = lock(directory);
            try {
                check(options, clock);
                PrivateDirectory.exposure(directory).ifPresent(LOG::warn);
                return new DataDirectory(channel);
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
        } catch (IOException e) {
            String message = "data directory " + directory + ": cannot be used: " + e;
            throw e instanceof CharacterCodingException
                    ? new ReplicaException(message, e)
                    : ReplicaException.retryable(message, e);
        }
    }

    private static FileChannel lock(Path directory) throws IOException {
        FileChannel channel =
                FileChannel.open(directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = null;
        try {
            lock = channel.tryLock();
            long deadline = System.nanoTime() + LOCK_TIMEOUT.toNanos();
            while (lock == null && System.nanoTime() < deadline) {
                LockSupport.parkNanos(LOCK_RETRY_NANOS);
                lock = channel.tryLock();
            }
        } catch (OverlappingFileLockException e) {
            // Another replica in this process holds the lock.
        }
        if (lock == null) {
            channel.close();
            throw new ReplicaException("data directory " + directory
                    + ": in use by another process (expected: one node for each data directory)");
        }
        return channel;
    }

    private static void check(ReplicaOptions options, Clock clock) throws IOException {
        Path directory = options.dataDirectory();
        if (Files.exists(directory.resolve(RESTORING))) {
            throw new ReplicaException(
                    "data directory " + directory
                            + ": a restore is running or was interrupted; wait for it, or empty the directory and restore again");
        }
        Path file = directory.resolve(IDENTITY);
        if (!Files.exists(file)) {
            if (Files.exists(raftDirectory(directory)) || Files.exists(directory.resolve("db"))) {
                throw new ReplicaException("data directory " + directory + ": holds data but no file " + IDENTITY
                        + " (expected: an empty directory, or one created by this program)");
            }
            String name = options.self().name();
            boolean joins = options.initialMembers().isEmpty();
            write(
                    directory,
                    new Identity(FORMAT, name, options.groupId(), clock.millis(), joins ? RaftIds.fresh(name) : name));
            LOG.info("data directory {}: initialized for member \"{}\"", directory.toAbsolutePath(), name);
            return;
        }
        Identity identity = read(file);
        if (identity.format() > FORMAT) {
            throw new ReplicaException("data directory " + directory + ": format " + identity.format()
                    + " (expected: at most " + FORMAT + "); it was written by a newer version, so start that version");
        }
        if (!identity.member().equals(options.self().name())) {
            throw new ReplicaException("data directory " + directory + ": belongs to member \"" + identity.member()
                    + "\" (expected: \"" + options.self().name() + "\")");
        }
        if (!identity.groupId().equals(options.groupId())) {
            if (Files.exists(logDirectory(options))) {
                throw new ReplicaException(file + ": names the cluster " + identity.groupId() + " (expected: "
                        + options.groupId() + ", whose log is here); it is damaged. " + REPLACEMENT_ADVICE);
            }
            throw new ReplicaException("data directory " + directory + ": belongs to cluster " + identity.groupId()
                    + " (expected: " + options.groupId() + ")");
        }
        if (Files.exists(directory.resolve(DIVERGED))) {
            throw new ReplicaException("data directory " + directory
                    + ": its state differs from that of the other members ("
                    + Files.readString(directory.resolve(DIVERGED)).strip() + "). " + REPLACEMENT_ADVICE);
        }
    }

    /** Gives a directory without a log a new id, so that it joins as a new member. */
    public static void assignFreshId(Path directory) throws IOException {
        Identity known = read(directory.resolve(IDENTITY));
        write(
                directory,
                new Identity(
                        known.format(),
                        known.member(),
                        known.groupId(),
                        known.createdMs(),
                        RaftIds.fresh(known.member())));
    }

    public static void write(Path directory, Identity identity) throws IOException {
        Directories.writeAtomically(directory.resolve(IDENTITY), identity.text().getBytes(StandardCharsets.UTF_8));
    }

    private static Identity read(Path file) throws IOException {
        Map<String, String> fields = new LinkedHashMap<>();
        for (String line : new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                .lines()
                .toList()) {
            int equals = line.indexOf('=');
            if (equals > 0) {
                fields.put(line.substring(0, equals), line.substring(equals + 1));
            }
        }
        try {
            return new Identity(
                    Integer.parseInt(field(fields, "format")),
                    field(fields, "member"),
                    UUID.fromString(field(fields, "group")),
                    Long.parseLong(field(fields, "created_ms")),
                    fields.getOrDefault("raft_id", field(fields, "member")));
        } catch (IllegalArgumentException e) {
            throw new ReplicaException(
                    file + ": " + fields + " (expected: format, member, group and created_ms); it is damaged. "
                            + REPLACEMENT_ADVICE,
                    e);
        }
    }

    private static String field(Map<String, String> fields, String name) {
        @Nullable String value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException(name + " is missing");
        }
        return value;
    }

    /**
     * Records that the state has diverged from the other members', so that this member does not start with it again.
     */
    public static void markDiverged(Path directory, String details) throws IOException {
        Directories.writeAtomically(directory.resolve(DIVERGED), (details + "\n").getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() throws IOException {
        // Closing the channel releases the lock.
        channel.close();
    }
}
