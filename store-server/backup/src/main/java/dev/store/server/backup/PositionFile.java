package dev.store.server.backup;

import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.v1.BackupLedger;
import dev.store.raft.v1.BackupPosition;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file in which a member keeps what it knows of the backup. Without it, a leader could not tell a first start from a target that was
 * emptied, is not mounted or is not shared. Any thread may read it, and one thread writes.
 */
public final class PositionFile {

    private static final Logger LOG = LoggerFactory.getLogger(PositionFile.class);

    private static final String NAME = "BACKUP";

    /** The marker of a data directory whose node uploads nothing. */
    static final String DRILL = "DRILL";

    private final Path file;
    private final String target;
    private volatile BackupPosition position = BackupPosition.getDefaultInstance();

    PositionFile(Path dataDirectory, String target) {
        this.file = dataDirectory.resolve(NAME);
        this.target = target;
        try (InputStream in = Files.newInputStream(file)) {
            position = BackupPosition.parseFrom(Envelope.PLAIN.open(NAME, in.readNBytes(Target.MAX_OBJECT_BYTES)));
        } catch (NoSuchFileException e) {
            // This member has seen no backup yet.
        } catch (BackupException | IOException e) {
            LOG.warn("backup: ignoring {}: {}", file, Failures.describe(e));
        }
    }

    /** Records in a restored data directory where its state came from. */
    public static void restored(Path dataDirectory, String parent, boolean drill) throws IOException {
        new PositionFile(dataDirectory, "").write(childOf(parent));
        if (drill) {
            Directories.writeAtomically(
                    dataDirectory.resolve(DRILL),
                    "restored for a drill; this node uploads no backup\n".getBytes(StandardCharsets.UTF_8));
        }
    }

    static BackupPosition childOf(String parent) {
        return BackupPosition.newBuilder()
                .setLedger(BackupLedger.newBuilder().setParent(parent))
                .build();
    }

    /** The position of the cluster with this founding. Of a backup in another target, only the parent is left. */
    BackupPosition get(String trunk) {
        BackupPosition known = position;
        return Histories.trunk(known.getHistory()).equals(trunk)
                        && known.getTarget().equals(target)
                ? known
                : childOf(known.getLedger().getParent());
    }

    /** A full disk must not stop the backup, so a failure is only logged. */
    void set(BackupPosition.Builder changed) {
        changed.getLedgerBuilder().clearDamaged();
        BackupPosition before = position;
        position = changed.setTarget(target).build();
        try {
            if (!position.equals(before)) {
                write(position);
            }
        } catch (IOException e) {
            LOG.warn("backup: cannot write {}: {}", file, Failures.describe(e));
        }
    }

    private void write(BackupPosition content) throws IOException {
        Directories.writeAtomically(file, Envelope.PLAIN.seal(NAME, content.toByteArray()));
    }
}
