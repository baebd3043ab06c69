package dev.store.raft.consensus.snapshot;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.ReplicaException;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.SnapshotFile;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.storage.DamageException;
import dev.store.raft.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes a backup: one zip file with a manifest and the files of a snapshot. The snapshot is taken on the apply thread
 * like any other, but reading and packing it does not block that thread.
 */
public final class SnapshotWriter {

    private static final int MAX_ATTEMPTS = 3;

    private final ReplicaOptions options;
    private final SnapshotStore snapshots;
    private final SnapshotRequests.Taker ratis;
    private final LongSupplier applied;
    private final BooleanSupplier leaderless;
    private final Executor background;
    private final AtomicLong exports = new AtomicLong();

    /**
     * Creates a writer for one member.
     *
     * @param applied supplies the member's applied index
     * @param leaderless whether the member knows no leader, and so cannot learn which of its entries are committed
     */
    public SnapshotWriter(
            ReplicaOptions options,
            SnapshotStore snapshots,
            SnapshotRequests.Taker ratis,
            LongSupplier applied,
            BooleanSupplier leaderless,
            Executor background) {
        this.options = options;
        this.snapshots = snapshots;
        this.ratis = ratis;
        this.applied = applied;
        this.leaderless = leaderless;
        this.background = background;
    }

    /** Writes a snapshot that includes every entry applied so far. Without a leader, it includes the rest of the log too. */
    public CompletableFuture<SnapshotFile> write(Path file) {
        return write(file, applied.getAsLong(), 1);
    }

    private CompletableFuture<SnapshotFile> write(Path file, long atLeast, int requests) {
        try {
            return SnapshotRequests.take(ratis)
                    .thenComposeAsync(
                            reply -> {
                                if (!reply.isSuccess()) {
                                    throw failed(ReplicaException.describe(reply.getException()), null);
                                }
                                SnapshotStore.Snapshot newest = snapshots.latest();
                                boolean older =
                                        newest != null && newest.position().getIndex() < atLeast;
                                // An older snapshot comes from another request, made before the last entries were
                                // applied.
                                return older && requests < MAX_ATTEMPTS
                                        ? write(file, atLeast, requests + 1)
                                        : CompletableFuture.completedFuture(pack(file));
                            },
                            background);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(failed(e.toString(), e));
        }
    }

    private SnapshotFile pack(Path file) {
        SnapshotStore.Snapshot snapshot = snapshots.latest();
        if (snapshot == null) {
            throw new StoreException(
                    ErrorCode.NOT_READY,
                    "snapshot not written: this member has no state yet; try again when it is ready");
        }
        Path work = options.dataDirectory().resolve("snapshots-tmp").resolve("export-" + exports.incrementAndGet());
        Path state = work.resolve("state");
        try (SnapshotPins.Pin pin = snapshots.pins().pin(snapshot.position())) {
            // Use private hard links, because a newer snapshot may replace this one meanwhile.
            Directories.delete(work);
            Files.createDirectories(state);
            SnapshotFiles.copyState(snapshot.directory(), state);
            return packState(
                    file,
                    state,
                    new LogPosition(
                            snapshot.position().getTerm(), snapshot.position().getIndex()));
        } catch (DamageException e) {
            String damage = String.valueOf(e.getMessage())
                    .replace(state.toString(), snapshot.directory().toString());
            snapshots.checks().report(snapshot.directory(), damage);
            throw failed(
                    "member \"" + options.self().name() + "\" has damaged files: " + damage
                            + "; save the snapshot from another member",
                    e);
        } catch (IOException | StorageException e) {
            throw failed(e.toString(), e);
        } finally {
            deleteQuietly(work);
        }
    }

    private SnapshotFile packState(Path file, Path state, LogPosition position) throws IOException {
        StateFormat format = snapshots.checks().format();
        String group = options.groupId().toString();
        if (!leaderless.getAsBoolean()) {
            return BackupFile.write(file, state, group, position, format);
        }
        format.inspectSnapshot(state, position.index());
        Path complete = state.resolveSibling("complete");
        Rescue.Replayed replayed = Rescue.applyLog(format, state, DataDirectory.logDirectory(options), complete);
        return BackupFile.write(file, complete, group, replayed.position(), format);
    }

    private static void deleteQuietly(Path directory) {
        try {
            Directories.delete(directory);
        } catch (IOException e) {
            // The next start deletes it.
            return;
        }
    }

    private static StoreException failed(String why, @Nullable Throwable cause) {
        return new StoreException(ErrorCode.INTERNAL, "snapshot not written: " + why, Map.of(), cause);
    }
}
