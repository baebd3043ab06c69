package dev.store.server.backup;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessMode;
import dev.store.raft.Caller;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.apply.StoredKeyspace;
import dev.store.raft.storage.DamageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives a restored state the mode, users, roles, tokens and {@link DataGuards} of the backup's end, so that a restore undoes no
 * revocation.
 *
 * <p>The result depends only on the restored state and on those records, and not on the revision at which they were read. Nodes that
 * read different ends therefore agree, unless access control changed in between. Then their states have different hashes, and they
 * refuse each other as two histories.
 */
public final class AccessRestore {
    private static final String PRINCIPAL = Caller.job("restore").principal();

    /** The access control of one moment. */
    private record Source(String history, long revision, AccessMode mode, AccessRecords records, DataGuards guards) {
        String moment() {
            return history + "@" + revision;
        }

        List<String> describeChanges(AccessRecords earlier, List<DataGuards.Missing> missing) throws IOException {
            return Stream.concat(
                            earlier.describeChanges(records, System.currentTimeMillis()).stream(),
                            missing.stream().map(DataGuards.Missing::description))
                    .distinct()
                    .toList();
        }
    }

    /**
     * The result.
     *
     * @param moment the value of {@code --access-at} with which another node gets the same state
     * @param changes how access control differs from that of the restored moment
     */
    public record Carried(String moment, List<String> changes) {}

    private final String history;
    private final boolean chosen;

    /** Null if it is the restored moment. */
    private final @Nullable Source source;

    private AccessRestore(String history, boolean chosen, @Nullable Source source) {
        this.history = history;
        this.chosen = chosen;
        this.source = source;
    }

    /**
     * Reads the access control for a restore.
     *
     * @param cluster the name of the restored cluster, whose earlier histories can be newer than the restored one
     * @param accessAt {@code [HISTORY@]MOMENT}; null for the end of the backup
     * @param scratch a directory for a state, which is deleted again
     */
    public static AccessRestore read(
            Backups backups, Replay data, String cluster, @Nullable String accessAt, Path scratch) throws IOException {
        String history = data.history().history();
        if (accessAt != null) {
            int separator = accessAt.indexOf('@');
            Moment moment = Moment.parse("--access-at", accessAt.substring(separator + 1));
            Replay replay = separator < 0
                    ? backups.find(data.history(), moment)
                    : backups.find(accessAt.substring(0, separator), moment);
            return new AccessRestore(history, true, replay.isSameAs(data) ? null : read(replay, scratch));
        }
        Coverage newest = newest(backups, data.history(), cluster);
        try {
            Replay replay = backups.find(newest, Moment.LATEST);
            return new AccessRestore(history, false, replay.isSameAs(data) ? null : read(replay, scratch));
        } catch (BackupException e) {
            throw e.kind() == BackupException.Kind.BACKUP_WRONG_KEY || e.kind() == BackupException.Kind.BACKUP_TOO_NEW
                    ? e
                    : unknownEnd(newest, e);
        } catch (DamageException | Archive.Unreadable e) {
            throw unknownEnd(newest, e);
        }
    }

    private static Coverage newest(Backups backups, Coverage restored, String cluster) throws IOException {
        Lineage lineage = new Lineage(
                backups.histories(name -> name.equals(cluster) || name.equals(Histories.cluster(restored.history()))));
        Optional<Coverage> newest = lineage.newest(restored);
        if (newest.isPresent()) {
            return newest.get();
        }
        List<Coverage> candidates = new ArrayList<>(List.of(restored));
        candidates.addAll(lineage.after(restored));
        throw new BackupException(
                BackupException.Kind.BACKUP_AMBIGUOUS,
                "several histories may have the latest users, roles and tokens, and the wrong one would undo revocations;"
                        + " choose one with --access-at HISTORY@latest:"
                        + new HistoryChoice(candidates, Moment.LATEST).contents());
    }

    private static BackupException unknownEnd(Coverage newest, Exception cause) {
        return BackupException.damaged(
                "the end of the backup cannot be read, so the restore could revive revoked tokens,"
                        + " deleted users and old passwords. To accept that, pass --access-at " + newest.history()
                        + "@REVISION with the last revision that can be restored. Cause: " + Failures.describe(cause));
    }

    private static Source read(Replay replay, Path scratch) throws IOException {
        Path directory = Files.createDirectory(scratch.resolve("access"));
        try (Keyspace state = replay.run(directory).state();
                KeyspaceView view = state.view()) {
            return new Source(
                    replay.history().history(),
                    state.revision(),
                    state.access().mode(),
                    AccessRecords.of(view),
                    new DataGuards(view));
        } finally {
            Directories.delete(directory);
        }
    }

    /** Writes the access control into the state of the restored moment. That takes a revision for each namespace that differs. */
    public Carried writeTo(StoredKeyspace state) throws IOException {
        if (source == null) {
            return new Carried(history + "@" + state.revision(), List.of());
        }
        if (!chosen
                && state.access().mode() == AccessMode.ACCESS_MODE_ENFORCE
                && source.mode != AccessMode.ACCESS_MODE_ENFORCE) {
            throw new BackupException(
                    BackupException.Kind.BACKUP_AMBIGUOUS,
                    "access control was enforced at that moment, but is not at the end of the backup, so the restored data"
                            + " would be open to everyone. Choose with --access-at: " + state.revision()
                            + " enforces it, but undoes later revocations; " + source.moment()
                            + " leaves the cluster open");
        }
        AccessRecords restored;
        List<DataGuards.Missing> guards;
        try (KeyspaceView view = state.view()) {
            restored = AccessRecords.of(view);
            guards = source.guards.missingIn(view);
        }
        state.restoreRecords(
                AccessRecords.SCOPE, PRINCIPAL, restored.writtenIn(source.records), restored.deletedIn(source.records));
        Map<String, SortedMap<ByteString, ByteString>> written = new TreeMap<>();
        for (DataGuards.Missing guard : guards) {
            written.computeIfAbsent(guard.namespace(), _ -> DataGuards.sorted()).put(guard.key(), guard.value());
        }
        written.forEach(
                (namespace, records) -> state.restoreRecords(Scope.records(namespace), PRINCIPAL, records, List.of()));
        return new Carried(source.moment(), source.describeChanges(restored, guards));
    }

    /**
     * Names the changes of access control that the backup holds, and that the state of a snapshot file lacks.
     *
     * @param clusters selects the names under which the file's cluster may have saved its backup
     */
    public static List<String> missingIn(KeyspaceView state, Backups backups, Predicate<String> clusters, Path scratch)
            throws IOException {
        Optional<Coverage> newest = backups.histories(clusters).stream()
                .filter(history ->
                        history.catalog().marks().stream().anyMatch(mark -> mark.revision() > state.revision()))
                .max(Comparator.comparingLong(Coverage::endedMs));
        if (newest.isEmpty()) {
            return List.of();
        }
        Source end = read(backups.find(newest.get(), Moment.LATEST), scratch);
        return Failures.first(end.describeChanges(AccessRecords.of(state), end.guards.missingIn(state)));
    }
}
