package dev.store.cli.migration;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.CheckImportRequest;
import dev.store.api.v1.CheckImportResponse;
import dev.store.api.v1.ImportBatch;
import dev.store.api.v1.ImportRequest;
import dev.store.api.v1.ImportResponse;
import dev.store.api.v1.ImportsGrpc;
import dev.store.api.v1.ListWritesRequest;
import dev.store.api.v1.ListWritesResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Transactions;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Calls Store's import service for one target. */
final class Importer {

    /** Each jump makes all watchers of the cluster read the history, so a run that follows a busy source jumps ahead of it. */
    private static final long HEADROOM = 1_000_000;

    private static final long UNKNOWN = -1;

    final TargetLeases leases;

    private final BlockingClient client;
    private final Transactions transactions;
    private final String namespace;
    private final Target target;
    private final boolean follows;

    /** The revisions of this run's writes after {@link #watchedRevision}, if it follows. */
    private final Set<Long> ownWrites = new HashSet<>();

    /** No other client has written up to this revision. While it is unknown, the next load relies on the checkpoint. */
    private long watchedRevision = UNKNOWN;

    /** A revision that Store has reached. */
    private long storeRevision;

    Importer(BlockingClient client, Transactions transactions, String namespace, Target target, boolean follows) {
        this.leases = new TargetLeases(client, namespace);
        this.client = client;
        this.transactions = transactions;
        this.namespace = namespace;
        this.target = target;
        this.follows = follows;
    }

    /** Notes the revision at which the target was read. */
    void loaded(long revision) {
        storeRevision = revision;
        if (watchedRevision == UNKNOWN) {
            watchedRevision = revision;
        }
    }

    /** Encodes changes with their leases. */
    ImportBatch.Builder batch(List<Target.Change> changes, long sourceRevision) {
        ImportBatch.Builder batch = ImportBatch.newBuilder().setScope(target.scope());
        Map<Long, Expiry> leases = new HashMap<>();
        long newest = sourceRevision;
        for (Target.Change change : changes) {
            target.encode(change, batch);
            Entry after = change.after();
            if (after != null) {
                newest = Math.max(newest, after.metadata().newestRevision());
                Optional.ofNullable(after.expiry())
                        .filter(expiry -> expiry.leaseId() != 0)
                        .ifPresent(lease -> leases.put(lease.leaseId(), lease));
            }
        }
        leases.values().forEach(lease -> batch.addLeases(lease.toLease()));
        // A watch of the source resumes at the next revision. Store skips that one too, and so reports it as compacted.
        return batch.setSourceRevision(newest + (follows && newest > storeRevision ? HEADROOM : 1));
    }

    CheckImportResponse check(ImportBatch.Builder batch) {
        CheckImportRequest request = CheckImportRequest.newBuilder()
                .setNamespace(namespace)
                .setBatch(batch)
                .build();
        return explained(() -> client.unary(ImportsGrpc.getCheckMethod(), request));
    }

    /** Applies changes in order. Fails if another client has changed one of the entries. */
    void write(List<Target.Change> changes, long sourceRevision) {
        try {
            send(batch(changes, sourceRevision));
        } catch (StoreException e) {
            if (e.code() != ErrorCode.TOO_LARGE || changes.size() < 2) {
                throw e;
            }
            // The sizes of parents and of replaced znodes count too, and only Store knows them.
            write(changes.subList(0, changes.size() / 2), sourceRevision);
            write(changes.subList(changes.size() / 2, changes.size()), sourceRevision);
        }
    }

    /** Gives leases the time that they have left in the source. */
    void extend(List<Expiry> leases) {
        for (int from = 0; from < leases.size(); from += Limits.IMPORT_ENTRIES) {
            ImportBatch.Builder batch = batch(List.of(), 0);
            leases.subList(from, Math.min(leases.size(), from + Limits.IMPORT_ENTRIES))
                    .forEach(lease -> batch.addLeases(lease.toLease()));
            send(batch);
        }
    }

    /** Makes Store's next revision higher than this one. */
    void continueAbove(long sourceRevision) {
        if (sourceRevision > storeRevision) {
            send(batch(List.of(), sourceRevision));
        }
    }

    private void send(ImportBatch.Builder batch) {
        ImportRequest request = ImportRequest.newBuilder()
                .setNamespace(namespace)
                .setOperation(transactions.nextOperation())
                .setBatch(batch)
                .build();
        try {
            ImportResponse response = explained(() -> client.unary(ImportsGrpc.getWriteMethod(), request));
            storeRevision = response.getHeader().getRevision();
            if (follows) {
                leases.imported(request.getBatch().getLeasesList(), response.getHeader());
            }
            if (follows && response.getChanged()) {
                ownWrites.add(storeRevision);
            }
        } catch (StoreException e) {
            if (e.code() != ErrorCode.TOO_LARGE) {
                // The write may have taken effect, at a revision that would look like another client's.
                watchedRevision = UNKNOWN;
            }
            throw e;
        }
    }

    /** In a run that follows, fails if another client has written to the target. */
    void requireOnlyWriter() {
        for (boolean more = follows; more; ) {
            ListWritesResponse page = nextWrites();
            for (long revision : page.getRevisionsList()) {
                if (!ownWrites.remove(revision)) {
                    throw Target.changed(" at revision " + revision);
                }
            }
            watchedRevision = page.getThroughRevision();
            more = watchedRevision < page.getHeader().getRevision();
        }
    }

    private ListWritesResponse nextWrites() {
        ListWritesRequest request = ListWritesRequest.newBuilder()
                .setNamespace(namespace)
                .setScope(target.scope())
                .setAfterRevision(watchedRevision)
                .build();
        try {
            return explained(() -> client.unary(ImportsGrpc.getListWritesMethod(), request));
        } catch (StoreException e) {
            if (e.code() != ErrorCode.COMPACTED) {
                throw e;
            }
            watchedRevision = UNKNOWN;
            ownWrites.clear();
            throw new StoreException(ErrorCode.NOT_READY, "Store has compacted its history");
        }
    }

    /** Makes a call, and adds the remedy to the errors that have one. */
    static <R> R explained(Supplier<R> call) {
        try {
            return call.get();
        } catch (StoreException e) {
            String message = String.valueOf(e.getMessage());
            throw switch (e.code()) {
                case VERSION_CONFLICT -> Target.changed(" during the migration (" + message + ")");
                case PERMISSION_DENIED -> denied(message);

                default -> e;
            };
        }
    }

    static LocalFailure denied(String message) {
        return new LocalFailure(
                "PERMISSION_DENIED",
                message,
                "Use a --token with the grant `store role grant ROLE read,write,manage PREFIX --prefix`. Znodes with ACLs need it even if access control is off. Znodes that register a service also need write on it (--kind services).",
                ExitCode.DENIED);
    }
}
