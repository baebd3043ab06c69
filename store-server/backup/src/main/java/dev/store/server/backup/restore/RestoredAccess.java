package dev.store.server.backup.restore;

import dev.store.api.v1.AccessMode;
import dev.store.raft.access.AccessTable;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.snapshot.SnapshotRestore;
import dev.store.raft.consensus.snapshot.SnapshotRestore.Restored;
import dev.store.raft.storage.DamageException;
import dev.store.server.backup.AccessRestore;
import dev.store.server.backup.BackupException;
import dev.store.server.backup.BackupSettings;
import dev.store.server.backup.Backups;
import dev.store.server.backup.Failures;
import dev.store.server.kernel.node.ExitCode;
import dev.store.server.kernel.node.StartFailure;
import dev.store.server.kernel.settings.ClusterSettings;
import dev.store.server.kernel.settings.ServerSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/** Describes and checks the access control of a restored state. */
final class RestoredAccess {
    private RestoredAccess() {}

    /** Returns {@code enforce}, {@code observe} or {@code off}. A node with a root password enforces unless a mode was ever set. */
    static String mode(AccessTable restored, ServerSettings settings) {
        AccessMode mode =
                !restored.isModeSet() && settings.access().rootPassword().isPresent()
                        ? AccessMode.ACCESS_MODE_ENFORCE
                        : restored.mode();
        return mode.name().substring("ACCESS_MODE_".length()).toLowerCase(Locale.ROOT);
    }

    /** Fails if the node's continuous backup has changes of access control that a snapshot file lacks, or cannot be checked for them. */
    static void requireCurrent(Restored restored, ServerSettings settings) {
        if (!settings.get(BackupSettings.class).isEnabled()) {
            return;
        }
        Predicate<String> clusters = name -> name.equals(settings.cluster().name())
                || ClusterSettings.derivedId(name).toString().equals(restored.fromGroup());
        Path data = settings.node().data();
        List<String> missing;
        try {
            Backups backups = Backups.open(settings.get(BackupSettings.class), false, warning -> {});
            missing = SnapshotRestore.inspect(
                    data,
                    restored,
                    (_, state) ->
                            AccessRestore.missingIn(state, backups, clusters, data.resolve(DataDirectory.RESTORING)));
        } catch (BackupException | DamageException | IOException e) {
            throw new StartFailure(
                    ExitCode.FAILED,
                    "the continuous backup cannot be checked for revocations that the file would undo. To accept that, pass "
                            + RestoreCommand.OLD_ACCESS + ". Cause: " + Failures.describe(e),
                    e);
        }
        if (!missing.isEmpty()) {
            throw new StartFailure(
                    ExitCode.DATA_REFUSED,
                    "the file would undo changes of access control that the continuous backup has: "
                            + String.join(", ", missing) + ". `store backup restore` keeps them. To undo them, pass "
                            + RestoreCommand.OLD_ACCESS);
        }
    }
}
