package dev.store.raft.consensus.snapshot;

import dev.store.raft.consensus.datadir.Directories;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a member's snapshots in {@code <data>/snapshots/<term>_<index>/}. Each is a RocksDB checkpoint of the
 * keyspace. It is never opened for writing, because Ratis may be sending its files.
 *
 * <p>When Ratis installs a snapshot, it replaces the whole {@code snapshots} directory, so nothing else is stored
 * there. A snapshot is valid once it has a file {@value SnapshotFiles#COMPLETE}, which is written after all other files
 * are on disk. An installed snapshot gets that file in {@link #adoptInstalled()}. From {@link #handOver()} until then,
 * only Ratis may change the directory, because it installs snapshots and takes them on different threads.
 */
public final class SnapshotStore implements StateMachineStorage {
    /**
     * The number of snapshots kept, besides those being sent. It exceeds one because an older one may just have been
     * chosen for sending.
     */
    public static final int KEPT = 2;

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStore.class);
    private static final Pattern NAME = Pattern.compile("(\\d+)_(\\d+)");
    /** The revision of an installed snapshot is unknown until a keyspace is opened from it. */
    private static final long UNKNOWN_REVISION = -1;

    private final Path directory;
    private final Path work;
    private final SnapshotChecks checks;
    private final SnapshotPins pins = new SnapshotPins();
    private final Object changing = new Object();
    private volatile @Nullable Snapshot latest;

    /** Guarded by {@link #changing}. */
    private boolean handedOver;

    /** @param onDamage is called when one of this member's snapshots turns out to be damaged */
    public SnapshotStore(Path dataDirectory, StateFormat format, Consumer<String> onDamage) {
        this.checks = new SnapshotChecks(this, format, onDamage);
        this.directory = dataDirectory.resolve("snapshots");
        this.work = dataDirectory.resolve("snapshots-tmp");
    }

    /** One snapshot. */
    public record Snapshot(
            Path directory, TermIndex position, long revision, SnapshotInfo info, long bytes, long takenAtMs) {}

    /** Creates the directories, deletes incomplete work, and finds the latest snapshot. */
    public void open() throws IOException {
        for (Path entry : Directories.list(parent(directory))) {
            // Left by Ratis if the process died while it replaced the directory.
            if (entry.getFileName().toString().startsWith(directory.getFileName() + ".tmp")) {
                Directories.delete(entry);
            }
        }
        Directories.delete(work);
        Files.createDirectories(work);
        Files.createDirectories(directory);
        adoptInstalled();
    }

    private static Path parent(Path path) {
        Path parent = path.getParent();
        if (parent == null) {
            throw new IllegalArgumentException("data directory: " + path + " (expected: not the root)");
        }
        return parent;
    }

    /**
     * Syncs and registers the snapshots that Ratis installed, because Ratis never syncs these files. Deletes incomplete
     * ones.
     */
    public void adoptInstalled() throws IOException {

        for (Path entry : Directories.list(directory)) {
            if (!NAME.matcher(entry.getFileName().toString()).matches()) {
                continue;
            }
            if (!Files.exists(entry.resolve(SnapshotFiles.COMPLETE))) {
                if (!InstalledFiles.intact(entry)) {
                    LOG.warn("snapshot {}: incomplete, deleted", entry);
                    Directories.delete(entry);
                    continue;
                }
                complete(entry, UNKNOWN_REVISION);
            }
        }
        refresh();
        synchronized (changing) {
            handedOver = false;
        }
    }

    /**
     * Returns the path for a new checkpoint. It does not exist yet, and is on the same file system as the snapshots.
     */
    public Path newCheckpointDirectory(TermIndex position) throws IOException {
        Path target = work.resolve("checkpoint-" + position.getTerm() + "_" + position.getIndex());
        Directories.delete(target);
        return target;
    }

    /**
     * Makes a finished checkpoint the latest snapshot.
     *
     * @return false if Ratis is installing a newer snapshot; the checkpoint is then deleted
     */
    public boolean publish(Path checkpoint, TermIndex position, long revision) throws IOException {
        complete(checkpoint, revision);
        synchronized (changing) {
            if (handedOver) {
                Directories.delete(checkpoint);
                return false;
            }
            Path target = directory.resolve(position.getTerm() + "_" + position.getIndex());
            Directories.delete(target);
            Files.move(checkpoint, target, StandardCopyOption.ATOMIC_MOVE);
            Directories.syncOne(directory);
            refresh();
            return true;
        }
    }

    /** Hands the directory over to Ratis, which is about to replace it. Waits for any change in progress. */
    public void handOver() {
        synchronized (changing) {
            handedOver = true;
        }
    }

    /** Records the revision of the latest snapshot, as read from the keyspace that was opened from it. */
    public void recordRevision(long revision) throws IOException {
        Snapshot newest = latest;
        if (newest != null && newest.revision() == UNKNOWN_REVISION) {
            complete(newest.directory(), revision);
            refresh();
        }
    }

    /** The latest snapshot. It is cached in a field, because Ratis asks for it for each append request. */
    @Nullable
    public Snapshot latest() {
        return latest;
    }

    public SnapshotChecks checks() {
        return checks;
    }

    public Path dataDirectory() {
        return parent(directory);
    }

    /** The snapshot directories in a data directory. */
    public static List<Path> list(Path dataDirectory) throws IOException {
        return Directories.list(dataDirectory.resolve("snapshots")).stream()
                .filter(entry -> index(entry) >= 0)
                .toList();
    }

    /** The log index in the name of a snapshot's directory; -1 for any other name. */
    public static long index(Path snapshot) {
        Matcher name = NAME.matcher(snapshot.getFileName().toString());
        return name.matches() ? Long.parseLong(name.group(2)) : -1;
    }

    /** Whether this member has neither deleted nor replaced a snapshot. Waits for any change in progress. */
    public boolean retains(Path snapshot) {
        synchronized (changing) {
            Snapshot newest = latest;
            return !handedOver
                    && (Files.exists(snapshot)
                            || (newest != null && newest.directory().equals(snapshot)));
        }
    }

    /** The snapshots that must not be deleted at the moment. */
    public SnapshotPins pins() {
        return pins;
    }

    private static void complete(Path snapshot, long revision) throws IOException {
        Directories.sync(snapshot);
        Directories.writeAtomically(
                snapshot.resolve(SnapshotFiles.COMPLETE), (revision + "\n").getBytes(StandardCharsets.US_ASCII));
    }

    private void refresh() throws IOException {
        List<Snapshot> all = all();
        latest = all.isEmpty() ? null : all.get(0);
    }

    /** The complete snapshots, latest first. */
    private List<Snapshot> all() throws IOException {
        List<Snapshot> all = new ArrayList<>();
        for (Path entry : Directories.list(directory)) {
            Matcher name = NAME.matcher(entry.getFileName().toString());
            if (name.matches() && Files.exists(entry.resolve(SnapshotFiles.COMPLETE))) {
                all.add(read(entry, TermIndex.valueOf(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)))));
            }
        }
        all.sort(Comparator.comparingLong((Snapshot s) -> s.position().getIndex())
                .reversed());
        return all;
    }

    private static Snapshot read(Path entry, TermIndex position) throws IOException {
        List<FileInfo> files = new ArrayList<>();
        long bytes = 0;
        for (Path file : Directories.files(entry)) {
            if (SnapshotFiles.isState(file)) {
                FileInfo info = new FileInfo(file, null);
                files.add(info);
                bytes += info.getFileSize();
            }
        }
        Path marker = entry.resolve(SnapshotFiles.COMPLETE);
        long takenAt = Files.getLastModifiedTime(marker).toMillis();
        String text = Files.readString(marker, StandardCharsets.ISO_8859_1).strip();
        long revision = text.matches("\\d{1,18}") ? Long.parseLong(text) : UNKNOWN_REVISION;
        return new Snapshot(entry, position, revision, new FileListSnapshotInfo(files, position), bytes, takenAt);
    }

    @Override
    public void init(RaftStorage raftStorage) {}

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        Snapshot newest = latest;
        return newest == null ? null : newest.info();
    }

    @Override
    public void format() {}

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        synchronized (changing) {
            if (!handedOver) {
                deleteOld();
            }
        }
    }

    private void deleteOld() throws IOException {
        List<Snapshot> all = all();
        for (Snapshot old : all.subList(Math.min(KEPT, all.size()), all.size())) {
            if (!pins.holds(old.position())) {
                Directories.delete(old.directory());
            }
        }
    }

    @Override
    public File getSnapshotDir() {
        return directory.toFile();
    }

    @Override
    public File getTmpDir() {
        return work.toFile();
    }
}
