package dev.store.raft.consensus.snapshot;

import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.keyspace.Keyspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the RocksDB directories of the live keyspace, {@code <data>/db/live-<n>}, which are separate from the
 * snapshots. Each installed snapshot gets a new directory.
 */
public final class LiveDirectories {
    private static final Logger LOG = LoggerFactory.getLogger(LiveDirectories.class);
    private static final String PREFIX = "live-";
    private static final String PARTIAL = ".partial";

    private final Path directory;
    private final Function<Path, Keyspace> opener;
    private final StateFormat format;

    public LiveDirectories(Path dataDirectory, Function<Path, Keyspace> opener, StateFormat format) {
        this.format = format;
        this.directory = dataDirectory.resolve("db");
        this.opener = opener;
    }

    /** An open keyspace and its directory. */
    public record Live(Path directory, Keyspace keyspace) {
        /** Deletes the directory of a closed keyspace. If that fails, the next start deletes it. */
        public void discard() {
            try {
                Directories.delete(directory);
            } catch (IOException e) {
                LOG.warn("cannot delete the directory {} of the replaced state: {}", directory, e.toString());
            }
        }
    }

    /**
     * Opens the live keyspace. If it is missing, corrupt or older than the latest snapshot, it is rebuilt from that
     * snapshot. In either case, replaying the log brings it up to date.
     */
    public Live open(SnapshotStore.@Nullable Snapshot snapshot) throws IOException {
        Files.createDirectories(directory);
        List<Path> found = numbered(directory);
        for (Path entry : Directories.list(directory)) {
            if (number(entry) < 0 || !entry.equals(found.get(found.size() - 1))) {
                Directories.delete(entry);
            }
        }
        if (found.isEmpty()) {
            return snapshot == null ? openAt(directory.resolve(PREFIX + 1)) : rebuild(snapshot);
        }
        Path newest = found.get(found.size() - 1);
        if (snapshot == null) {
            return openAt(newest);
        }
        Live live;
        try {
            live = openAt(newest);
        } catch (RuntimeException e) {
            LOG.warn("cannot open the state in {}; rebuilding it from snapshot {}", newest, snapshot.directory(), e);
            return rebuild(snapshot);
        }
        if (live.keyspace().applied().index() >= snapshot.position().getIndex()) {
            return live;
        }
        live.keyspace().close();
        Live rebuilt = rebuild(snapshot);
        live.discard();
        return rebuilt;
    }

    /** Verifies the snapshot first, because the previous state is deleted once it has a successor. */
    private Live rebuild(SnapshotStore.Snapshot snapshot) throws IOException {
        format.verify(snapshot.directory(), snapshot.position().getIndex());
        return openFrom(snapshot);
    }

    /** The directories of live states in a data directory. The last one is the current one. */
    public static List<Path> list(Path dataDirectory) throws IOException {
        return numbered(dataDirectory.resolve("db"));
    }

    private static List<Path> numbered(Path directory) throws IOException {
        return Directories.list(directory).stream()
                .filter(path -> number(path) >= 0)
                .sorted(Comparator.comparingLong(LiveDirectories::number))
                .toList();
    }

    /** Creates and opens a new keyspace from a snapshot. */
    public Live openFrom(SnapshotStore.Snapshot snapshot) throws IOException {
        long last = Directories.list(directory).stream()
                .mapToLong(LiveDirectories::number)
                .max()
                .orElse(0);
        Path target = directory.resolve(PREFIX + (Math.max(0, last) + 1));
        Path partial = directory.resolve(target.getFileName() + PARTIAL);
        Directories.delete(partial);
        Files.createDirectories(partial);
        SnapshotFiles.copyState(snapshot.directory(), partial);
        Directories.sync(partial);
        Files.move(partial, target);
        Directories.syncOne(directory);
        return openAt(target);
    }

    private Live openAt(Path target) {
        return new Live(target, opener.apply(target));
    }

    private static long number(Path path) {
        String name = path.getFileName().toString();
        return name.matches(PREFIX + "\\d{1,18}") ? Long.parseLong(name.substring(PREFIX.length())) : -1;
    }
}
