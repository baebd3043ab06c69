package dev.store.raft.consensus.snapshot;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.ReplicaException;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.SnapshotFile;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.keyspace.LogPosition;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a backup: one zip file with a manifest and the files of a snapshot. The snapshot is taken on the apply thread
 * like any other, but reading and packing it does not block that thread.
 */
public final class SnapshotWriter {
    static final String MANIFEST = "MANIFEST";
    static final String STATE = "state/";
    private static final int MAX_ATTEMPTS = 3;

    private final ReplicaOptions options;
    private final SnapshotStore snapshots;
    private final SnapshotRequests.Taker ratis;
    private final LongSupplier applied;
    private final Executor background;
    private final AtomicLong exports = new AtomicLong();

    /**
     * Creates a writer for one member.
     *
     * @param applied supplies the member's applied index
     */
    public SnapshotWriter(
            ReplicaOptions options,
            SnapshotStore snapshots,
            SnapshotRequests.Taker ratis,
            LongSupplier applied,
            Executor background) {
        this.options = options;
        this.snapshots = snapshots;
        this.ratis = ratis;
        this.applied = applied;
        this.background = background;
    }

    /** Writes a snapshot that includes every entry applied so far. */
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
        Path linked = options.dataDirectory().resolve("snapshots-tmp").resolve("export-" + exports.incrementAndGet());
        try (SnapshotPins.Pin pin = snapshots.pins().pin(snapshot.position())) {
            // Use private hard links, because a newer snapshot may replace this one meanwhile.
            Directories.delete(linked);
            Files.createDirectories(linked);
            SnapshotFiles.copyState(snapshot.directory(), linked);
            SnapshotManifest manifest = manifest(snapshot, linked);
            zip(file, manifest, linked);
            return new SnapshotFile(
                    file, Files.size(file), new LogPosition(manifest.term(), manifest.index()), manifest.revision());
        } catch (IOException e) {
            throw failed(e.toString(), e);
        } finally {
            deleteQuietly(linked);
        }
    }

    private SnapshotManifest manifest(SnapshotStore.Snapshot snapshot, Path state) throws IOException {
        List<SnapshotManifest.Content> contents = new ArrayList<>();
        for (Path path : Directories.files(state)) {
            try (InputStream in = Files.newInputStream(path)) {
                String name = state.relativize(path).toString().replace('\\', '/');
                contents.add(new SnapshotManifest.Content(name, Files.size(path), SnapshotManifest.sha256(in)));
            }
        }
        return new SnapshotManifest(
                SnapshotManifest.FORMAT,
                options.groupId().toString(),
                snapshot.position().getTerm(),
                snapshot.position().getIndex(),
                snapshot.revision(),
                contents);
    }

    private static void zip(Path file, SnapshotManifest manifest, Path state) throws IOException {
        try (OutputStream out = Files.newOutputStream(file);
                ZipOutputStream zip = new ZipOutputStream(out)) {
            // The SST files are already compressed.
            zip.setLevel(Deflater.BEST_SPEED);
            zip.putNextEntry(new ZipEntry(MANIFEST));
            zip.write(manifest.encode());
            zip.closeEntry();
            for (SnapshotManifest.Content content : manifest.files()) {
                zip.putNextEntry(new ZipEntry(STATE + content.path()));
                Files.copy(state.resolve(content.path()), zip);
                zip.closeEntry();
            }
        }
        Directories.syncOne(file);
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
