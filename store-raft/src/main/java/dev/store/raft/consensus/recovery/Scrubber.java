package dev.store.raft.consensus.recovery;

import dev.store.raft.NamedThreads;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.ratis.log.LogFiles;
import dev.store.raft.consensus.snapshot.LiveDirectories;
import dev.store.raft.consensus.snapshot.SnapshotStore;
import dev.store.raft.consensus.snapshot.StateFormat;
import dev.store.raft.storage.DamageException;
import dev.store.raft.storage.DatabaseFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Slowly verifies the live state, the snapshots and the log, to find damage while the other members still have intact copies.
 *
 * <p>It reads the files while RocksDB and Ratis change them, and takes no lock. A file that is deleted or renamed meanwhile looks like
 * damage. A finding therefore counts only if a second, later check has the same one.
 */
final class Scrubber implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    private static final long BYTES_PER_SECOND = 16 << 20;
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(10);
    private static final Duration MIN_PAUSE = Duration.ofMinutes(1);
    private static final Duration RECHECK_PAUSE = Duration.ofMillis(500);

    /** The pause after a pass, as a multiple of the time that its bytes take at the limited rate. */
    private static final int PAUSE_FACTOR = 50;

    private final RunningMember member;
    private final DamageHandler damage;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread;

    // The progress of the current pass, used only by the thread. States share table files through hard links.
    private final Set<Object> verified = new HashSet<>();
    private long bytes;
    private long pacedBytes;

    private interface Check {
        void run() throws IOException;
    }

    Scrubber(RunningMember member, DamageHandler damage) {
        this.member = member;
        this.damage = damage;
        this.thread = new NamedThreads("scrub-" + member.options().self().name()).newThread(this::run);
    }

    void start() {
        thread.start();
    }

    void wake() {
        wakeUps.release();
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            // A JVM that exits while the thread is inside RocksDB may crash. A hung disk must not delay the shutdown
            // for long.
            thread.join(1_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        long pauseMillis = FIRST_PAUSE.toMillis();
        while (!member.closed().getAsBoolean()) {
            try {
                boolean _ = wakeUps.tryAcquire(pauseMillis, TimeUnit.MILLISECONDS);
                wakeUps.drainPermits();
                pass();
            } catch (InterruptedException | CancellationException e) {
                return;
            } catch (IOException | RuntimeException e) {
                if (!member.closed().getAsBoolean()) {
                    LOG.warn("the scrub could not read all files, and will be repeated: {}", e.toString());
                }
            }
            pauseMillis = Math.max(MIN_PAUSE.toMillis(), PAUSE_FACTOR * 1_000 * bytes / BYTES_PER_SECOND);
        }
    }

    private void pass() throws IOException {
        verified.clear();
        bytes = 0;
        pacedBytes = 0;
        boolean wasDamaged = damage.known() != null;
        if (isIntact(this::checkLog)
                && isIntact(this::checkLiveState)
                && isIntact(this::checkSnapshots)
                && wasDamaged) {
            damage.clear();
        }
    }

    private boolean isIntact(Check check) throws IOException {
        String first = finding(check);
        if (first == null) {
            return true;
        }
        pause(RECHECK_PAUSE.toMillis());
        String second = finding(check);
        if (first.equals(second) && !member.closed().getAsBoolean()) {
            damage.found(first);
        }
        return second == null;
    }

    private static @Nullable String finding(Check check) throws IOException {
        try {
            check.run();
            return null;
        } catch (DamageException e) {
            return e.getMessage();
        }
    }

    private void checkLog() throws IOException {
        RaftLog log = member.raft().division().getRaftLog();
        long first = log.getStartIndex();
        // Later entries may be half written, or about to be replaced.
        long last = Math.min(log.getLastCommittedIndex(), log.getFlushIndex());
        if (first < 0 || last < first) {
            return;
        }
        Path directory = DataDirectory.logDirectory(member.options());
        try {
            LogFiles.End end = LogFiles.read(directory, first, entry -> pace(entry.getSerializedSize()));
            if (end.next() <= last && log.getTermIndex(end.next()) != null) {
                throw new DamageException(String.valueOf(end.damage(directory, last)));
            }
        } catch (NoSuchFileException e) {
            LOG.debug("a segment was closed or purged during the scrub: {}", e.getFile());
        }
    }

    private void checkLiveState() throws IOException {
        List<Path> states = LiveDirectories.list(member.options().dataDirectory());
        if (states.isEmpty()) {
            throw new DamageException(member.options().dataDirectory().resolve("db") + ": the state is missing");
        }
        checkTables(member.snapshots().checks().format().inspect(states.get(states.size() - 1)));
    }

    private void checkSnapshots() throws IOException {
        Set<Path> snapshots = new TreeSet<>(SnapshotStore.list(member.options().dataDirectory()));
        SnapshotStore.Snapshot latest = member.snapshots().latest();
        if (latest != null) {
            snapshots.add(latest.directory());
        }
        for (Path snapshot : snapshots) {
            try {
                checkTables(
                        member.snapshots().checks().format().inspectSnapshot(snapshot, SnapshotStore.index(snapshot)));
            } catch (DamageException e) {
                if (member.snapshots().retains(snapshot)) {
                    throw e;
                }
            }
        }
    }

    private void checkTables(StateFormat.Summary state) throws IOException {
        for (Path table : state.tables()) {
            try {
                BasicFileAttributes file = Files.readAttributes(table, BasicFileAttributes.class);
                Object identity = Objects.requireNonNullElse(file.fileKey(), table);
                if (!verified.contains(identity)) {
                    DatabaseFiles.verifyTable(table);
                    verified.add(identity);
                    pace(file.size());
                }
            } catch (NoSuchFileException | DamageException e) {
                // A compaction may have deleted the file. If it is still needed, the next inspection misses it.
                if (Files.exists(table)) {
                    throw e;
                }
            }
        }
    }

    private void pace(long read) {
        bytes += read;
        if (bytes - pacedBytes >= 1 << 20) {
            pause(1_000 * (bytes - pacedBytes) / BYTES_PER_SECOND);
            pacedBytes = bytes;
        }
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("the member is stopping");
        }
    }
}
