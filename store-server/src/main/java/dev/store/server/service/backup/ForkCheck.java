package dev.store.server.service.backup;

import dev.store.raft.BackupSource;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.v1.BackupChanges;
import dev.store.raft.v1.BackupEntry;
import dev.store.raft.v1.LogBatch;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Detects a cluster that was rolled back to old disk images. It keeps its founding id, but writes other entries at indexes that the
 * archive already has. Continuing the archive would mix two timelines.
 */
final class ForkCheck {

    /** The object that keeps the backup stopped after the log, and with it the evidence, is purged. */
    static final String MARKER = "forked";

    private ForkCheck() {}

    /** Fails unless the log continues a window. The member must have applied all committed entries. */
    static void require(Archive archive, Window window, BackupSource source) throws IOException {
        LogPosition applied = source.applied().position();
        boolean marked = isMarked(archive);
        // A purged log leads to a new snapshot, which depends on no earlier object.
        boolean continues = applied.index() >= window.lastIndex()
                && hasEntry(source, applied, lastEntry(archive, window)).orElse(!marked);
        if (!continues) {
            if (!marked) {
                archive.write(MARKER, new byte[0]);
            }
            throw new IOException(
                    "the backup has writes that this cluster lacks, as after a start on old disks; restore the backup,"
                            + " or move " + archive.history() + " out of the target to start a new one."
                            + " If only a copy of this cluster ran on old disks, delete " + archive.path(MARKER));
        }
        if (marked) {
            archive.delete(MARKER);
        }
    }

    /** Prepares an archive without a window for a new backup. */
    static void reset(Archive archive) throws IOException {
        if (isMarked(archive)) {
            archive.delete(MARKER);
        }
    }

    private static boolean isMarked(Archive archive) throws IOException {
        return archive.target().get(archive.path(MARKER)) != null;
    }

    /** Empty if there is nothing to compare. */
    private static Optional<Boolean> hasEntry(BackupSource source, LogPosition applied, @Nullable BackupEntry archived)
            throws IOException {
        AtomicReference<BackupEntry> first = new AtomicReference<>();
        if (archived == null
                || !source.readLog(archived.getIndex(), applied, entry -> first.compareAndSet(null, entry))) {
            return Optional.empty();
        }
        BackupEntry own = first.get();
        return Optional.of(own != null && identity(own).equals(identity(archived)));
    }

    /** Both timelines can have the same term. The commands are no part of it, because {@code raft.step-over} removes them. */
    private static List<Long> identity(BackupEntry entry) throws IOException {
        return List.of(
                entry.getIndex(),
                entry.getTerm(),
                LogBatch.parseFrom(entry.getBatch()).getWallTimeMs());
    }

    /** Null if the window has no entry, or if its object is damaged or has a key that was removed. */
    private static @Nullable BackupEntry lastEntry(Archive archive, Window window) throws IOException {
        for (int i = window.changes().size() - 1; i >= 0; i--) {
            ChangesName object = window.changes().get(i);
            try {
                List<BackupEntry> entries = object.last() < object.first()
                        ? List.of()
                        : BackupChanges.parseFrom(archive.read(object.name())).getEntriesList();
                if (!entries.isEmpty()) {
                    return entries.get(entries.size() - 1);
                }
            } catch (BackupException e) {
                return null;
            }
        }
        return null;
    }
}
