package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Txn;
import dev.store.cli.command.Input;
import dev.store.cli.command.Transactions;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Text;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The proof that a target holds only the data that a migration has put there: the sum of the hashes of all entries. It is
 * one key in a namespace of its own, where the source's clients do not see it.
 *
 * <p>That key cannot be written atomically with the data. So before each group of writes, the checkpoint lists the hashes
 * that they add or remove as <em>in doubt</em>, and leaves them out of the sum. It then matches the target whichever of
 * the writes take effect. Any other put or deletion changes the sum.
 *
 * <p>A run keeps the doubts of its predecessor until it has finished a pass, because that process may still be writing.
 */
final class Checkpoint {
    static final String NAMESPACE = "migrations";

    /** The hashes of one group: an old and a new fingerprint for each change. */
    private static final int INHERITED_MAX = 4 * Mirror.GROUP_CHANGES;

    private final Transactions store;
    private final ByteString key;

    private final Set<Long> inherited = new LinkedHashSet<>();
    private long revision;

    private Origin storedOrigin = Origin.NONE;
    private long storedSum;
    private long storedAtMillis;

    Checkpoint(Transactions store, String key) {
        this.store = store;
        this.key = Input.bytes(key);
    }

    /** Reads the checkpoint. Call this before the target is scanned. */
    void load() {
        KeyValue entry = store.get(NAMESPACE, key).getEntry();
        revision = entry.getModRevision();
        storedAtMillis = entry.getModifiedAtMs();
        inherited.clear();
        if (revision == 0) {
            return;
        }
        try (DataInputStream in = new DataInputStream(entry.getValue().newInput())) {
            storedOrigin = Origin.read(in);
            storedSum = in.readLong();
            while (in.available() > 0) {
                inherited.add(in.readLong());
            }
        } catch (IOException e) {
            throw conflict(
                    "the key " + Text.line(key) + " in the namespace " + NAMESPACE
                            + " is not a checkpoint of this version",
                    "Use the version that started the migration, or delete that key and empty the target.");
        }
    }

    /** Fails unless the target is empty or matches the checkpoint, and returns where its data came from. */
    Origin verify(Collection<Fingerprint> target) {
        boolean empty = target.stream().allMatch(Fingerprint::isBuiltIn);

        if (empty || (revision != 0 && sum(target) == storedSum)) {
            // Bounds the checkpoint's size if many runs in a row are interrupted.
            inherited.stream().skip(INHERITED_MAX).toList().forEach(inherited::remove);
            // Emptying a target starts its migration anew. But a copy of only keys on leases is also empty once they
            // are revoked.
            boolean onlyExpiring = revision != 0 && storedSum == 0 && storedOrigin.complete() > 0;
            return empty && !onlyExpiring ? Origin.NONE : storedOrigin;
        }
        if (store.get(NAMESPACE, key).getEntry().getModRevision() != revision) {
            throw concurrentRun();
        }
        if (revision == 0) {
            throw new LocalFailure(
                    "TARGET_NOT_EMPTY",
                    "the target is not empty, and no migration with this prefix has filled it",
                    "Nothing was changed. Use an empty cluster, or a --prefix under which Store has no data. --dry-run lists the differences.",
                    ExitCode.CONFLICT);
        }
        throw Target.changed(" since the migration wrote it");
    }

    /** Fails if the caller may not write the checkpoint. Store authorizes both branches of a transaction, and this one never runs. */
    void requireWritable() {
        store.commit(NAMESPACE, Txn.newBuilder().addOtherwise(Transactions.write(key, ByteString.EMPTY)));
    }

    /** The age of the checkpoint that was loaded. */
    long ageMillis() {
        return System.currentTimeMillis() - storedAtMillis;
    }

    boolean hasOrigin(Origin origin) {
        return storedOrigin.equals(origin);
    }

    /** Adds up the hashes that no earlier run has left in doubt. */
    long sum(Collection<Fingerprint> entries) {

        return entries.stream()
                .flatMap(entry -> entry.hashes().stream())
                .filter(hash -> !inherited.contains(hash))
                .mapToLong(Long::longValue)
                .sum();
    }

    /** Drops the doubts of earlier runs, and returns whether there were any. */
    boolean dropInherited() {
        boolean any = !inherited.isEmpty();
        inherited.clear();
        return any;
    }

    void save(Origin origin, long sum, List<Fingerprint> inDoubt) {
        Set<Long> hashes = new LinkedHashSet<>();
        inDoubt.forEach(entry -> hashes.addAll(entry.hashes()));
        hashes.addAll(inherited);
        ByteString.Output value = ByteString.newOutput();
        try (DataOutputStream out = new DataOutputStream(value)) {
            origin.write(out);
            out.writeLong(sum);
            for (long hash : hashes) {
                out.writeLong(hash);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        revision = store.commit(
                NAMESPACE,
                Txn.newBuilder()
                        .addCompares(Transactions.unchanged(key, revision))
                        .addThen(Transactions.write(key, value.toByteString())));
        if (revision == 0) {
            throw concurrentRun();
        }
        storedOrigin = origin;
    }

    private static LocalFailure concurrentRun() {
        return conflict(
                "another `store migrate` is writing to the same target", "Stop it, and run this command again.");
    }

    private static LocalFailure conflict(String message, String hint) {
        return new LocalFailure("MIGRATION_CONFLICT", message, hint, ExitCode.CONFLICT);
    }
}
