package dev.store.raft.consensus.snapshot;

import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.storage.DamageException;
import dev.store.raft.storage.DatabaseFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies the snapshots that a member sends and receives, so that damage never reaches another member's state. */
public final class SnapshotChecks {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotChecks.class);

    private final SnapshotStore store;
    private final StateFormat format;
    private final Consumer<String> onDamage;

    private volatile @Nullable String refusal;

    SnapshotChecks(SnapshotStore store, StateFormat format, Consumer<String> onDamage) {
        this.store = store;
        this.format = format;
        this.onDamage = onDamage;
    }

    public StateFormat format() {
        return format;
    }

    /** Why the last snapshot from a leader was refused; null if it was accepted. */
    public @Nullable String refusal() {
        return refusal;
    }

    /** Reports damage in a snapshot, unless its files only vanished because the snapshot was replaced. */
    void report(Path snapshot, String damage) {
        if (store.retains(snapshot)) {
            onDamage.accept(damage);
        }
    }

    /**
     * Verifies a file that is about to be sent, and before the last file that the snapshot is complete. Verifying everything in advance
     * would be repeated at each attempt to reach a member that is down.
     */
    public void beforeSending(SnapshotInfo snapshot, FileInfo file) {
        Path path = file.getPath();
        Path directory = Objects.requireNonNull(path.getParent());
        try {
            if (Files.notExists(path) || path.toFile().length() < file.getFileSize()) {
                throw new DamageException(path + ": is missing or truncated");
            }
            if (DatabaseFiles.isTable(path)) {
                DatabaseFiles.verifyTable(path);
            }
            if (path.equals(
                    snapshot.getFiles().get(snapshot.getFiles().size() - 1).getPath())) {
                format.inspectSnapshot(directory, snapshot.getIndex());
            }
        } catch (DamageException e) {
            report(directory, String.valueOf(e.getMessage()));
            throw e;
        }
    }

    /**
     * Verifies the snapshot whose last chunk has just arrived, because a leader of an older version sends files unchecked. If this
     * throws, the leader gets no acknowledgement, and this member keeps its state and its log.
     */
    public void beforeInstalling() {
        try {
            Path received = received();
            try {
                format.verify(received, SnapshotStore.index(received));
                refusal = null;
            } catch (DamageException e) {
                String problem = "refused a damaged snapshot from the leader (" + e.getMessage()
                        + "); run `store member transfer-leader`, so that another member sends its state";
                if (refusal == null) {
                    LOG.error(problem);
                }
                refusal = problem;
                Directories.delete(Objects.requireNonNull(received.getParent()));
                throw e;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ratis does not say which transfer is complete. Any other one was abandoned earlier. */
    private Path received() throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path transfer : Directories.list(store.getTmpDir().toPath())) {
            if (transfer.getFileName().toString().startsWith(IncomingSnapshotCleaner.PREFIX)) {
                found.addAll(Directories.list(transfer));
            }
        }
        return found.stream()
                .max(Comparator.comparingLong(path -> path.toFile().lastModified()))
                .orElseThrow(() -> new IOException("the received snapshot is not in " + store.getTmpDir()));
    }
}
