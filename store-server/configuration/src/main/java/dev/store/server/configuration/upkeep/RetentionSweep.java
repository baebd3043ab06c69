package dev.store.server.configuration.upkeep;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.v1.Command;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.DeletedEntries;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.kernel.quota.Namespaces;
import dev.store.server.kernel.records.RecordAge;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.VersionFloors;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass of the retention over all entries, in small transactions. It blocks its thread. Every write is conditional on what it was
 * planned from, so a sweep is safe on a member that has lost its leadership. The next sweep repeats a write that met a conflict.
 */
public final class RetentionSweep {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionSweep.class);

    /** Far longer than a publication can be in flight, whose condition on a namespace's floors must still find them. */
    private static final Duration EMPTY_NAMESPACE = Duration.ofDays(1);

    private static final int NAMESPACES_PER_READ = 100;

    private final Replica replica;
    private final RecordAge ages;

    private RetentionSweep(Replica replica, RecordAge ages) {
        this.replica = replica;
        this.ages = ages;
    }

    /** Deletes what has expired. */
    public static void run(Replica replica, RecordAge ages) {
        new RetentionSweep(replica, ages).sweepAll();
    }

    private void sweepAll() {
        List<String> page = namespacesAfter("");
        while (!page.isEmpty()) {
            page.forEach(this::sweep);
            page = namespacesAfter(page.get(page.size() - 1));
        }
    }

    private List<String> namespacesAfter(String after) {
        return read(view -> Namespaces.list(view, after, NAMESPACES_PER_READ, namespace -> true));
    }

    private void sweep(String namespace) {
        DeletedBudget budget = read(view -> new DeletedBudget(view, namespace));
        sweepEntries(namespace, budget);
        if (budget.evict()) {
            sweepEntries(namespace, budget);
        }
        for (Command step : read(view -> mergeFloors(view, namespace))) {
            if (!commit(step)) {
                return;
            }
        }
    }

    /** @param last the entry after which the next batch starts; null at the end */
    private record Batch(
            Command command,
            List<EntryName> evicted,
            @Nullable EntryName last) {}

    private void sweepEntries(String namespace, DeletedBudget budget) {
        EntryName position = new EntryName(namespace, "", "");
        while (position != null) {
            EntryName after = position;
            Batch batch = read(view -> plan(view, after, budget));
            if (batch.command().getTxn().getThenCount() > 0 && commit(batch.command())) {
                for (EntryName name : batch.evicted()) {
                    LOG.warn(
                            "Purged the deleted entry {} of namespace {} early: deleted entries exceed the byte quota",
                            name,
                            namespace);
                }
            }
            position = batch.last();
        }
    }

    private Batch plan(KeyspaceView view, EntryName after, DeletedBudget budget) {
        EntryRetention retention = new EntryRetention(view, after.namespace(), budget, ages);
        EntryName[] last = {after};
        new ConfigKeyspaceReader(view).entries(after.namespace(), "", after, true, head -> {
            last[0] = head.name();
            retention.add(head);
            return !retention.isFull();
        });
        return new Batch(retention.build(), retention.evicted(), retention.isFull() ? last[0] : null);
    }

    /** The steps that remove the last record of an empty namespace. Each requires the success of the previous one. */
    private List<Command> mergeFloors(KeyspaceView view, String namespace) {
        boolean old = view.get(Scope.records(namespace).key(VersionFloors.KEY), 0)
                .filter(row -> ages.ageMs(row.modifiedAtMs(), row.modRevision()) > EMPTY_NAMESPACE.toMillis())
                .isPresent();
        if (!old || !Namespaces.isEmpty(view, namespace)) {
            return List.of();
        }
        VersionFloors own = VersionFloors.of(view, namespace);
        VersionFloors cluster = VersionFloors.ofCluster(view);
        cluster.raise(namespace, own.highest());
        return List.of(
                cluster.writeTo(RecordCommand.by(DeletedEntries.JOB)).build(),
                own.requireUnchanged(RecordCommand.by(DeletedEntries.JOB.in(namespace)))
                        .delete(VersionFloors.KEY)
                        .build());
    }

    private <T> T read(Function<KeyspaceView, T> reader) {
        if (Thread.currentThread().isInterrupted()) {
            throw new StoreException(ErrorCode.NOT_READY, "the member is stopping");
        }
        try (KeyspaceView view = replica.view()) {
            return reader.apply(view);
        }
    }

    private boolean commit(Command command) {
        try {
            return UnaryResponses.successful(replica.propose(command).get())
                    .getTxn()
                    .getSucceeded();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException e) {
            throw GrpcErrors.fromGrpc(Objects.requireNonNullElse(e.getCause(), e));
        }
    }
}
