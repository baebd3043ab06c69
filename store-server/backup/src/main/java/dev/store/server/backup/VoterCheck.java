package dev.store.server.backup;

import dev.store.raft.v1.BackupPosition;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Checks on a follower that it could continue the leader's backup: it has the same keys, finds the leader's newest object in its own
 * target, and can write there. Only the backup thread uses it.
 */
final class VoterCheck {

    private static final int INTERVALS_BETWEEN_WRITES = 10;

    private final BackupContext context;
    private long writeAtNanos;

    /** Whether this member's target is known to show that it lacks the leader's newer changes. */
    private boolean markedAsBehind;

    VoterCheck(BackupContext context) {
        this.context = context;
        this.writeAtNanos = context.clock().nanos();
    }

    void run(BackupPosition leader, long appliedIndex) throws IOException {
        context.position().set(leader.toBuilder().setIndex(Math.min(leader.getIndex(), appliedIndex)));
        Archive archive = context.archive(leader.getHistory());
        List<String> keys = archive.envelope().fingerprints();
        if (!keys.equals(leader.getKeysList())) {
            throw new IOException("its backup.key-file has the keys " + keys + ", but the leader's has "
                    + leader.getKeysList() + "; give all voters one file with all these keys");
        }
        if (archive.target().get(archive.path(leader.getNewest())) == null) {
            markAsBehind(archive, leader.getIndex());
            throw new IOException(
                    "its backup.target lacks the objects that the leader saves; all voters must share one target");
        }
        markedAsBehind = false;
        if (context.clock().isPast(writeAtNanos)) {
            write(archive);
            writeAtNanos = context.clock().after(context.settings().interval().multipliedBy(INTERVALS_BETWEEN_WRITES));
        }
        context.status()
                .update(report -> report.setTargetCheckedMs(context.clock().millis()));
        context.status().succeeded(BackupStatus.Task.VOTER);
    }

    private void write(Archive archive) throws IOException {
        String name = Catalog.PARTIAL + context.clock().millis() + "-"
                + ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);
        archive.write(name, new byte[0]);
        try {
            if (context.settings().delete()) {
                archive.delete(name);
            }
        } catch (IOException e) {
            // The backup could continue. The leader deletes this object later, or reports that it cannot.
        }
    }

    /** Records that the log has gone on, so that a restore does not take the end of this copy for the latest moment. */
    private void markAsBehind(Archive archive, long index) throws IOException {
        long lastIndex = markedAsBehind ? -1 : archive.catalog().lastIndex();
        if (lastIndex >= 0 && lastIndex < index) {
            archive.write(new ChangesName(index + 1, index, 0, 0, 0).name(), new byte[0]);
            markedAsBehind = true;
        }
    }
}
