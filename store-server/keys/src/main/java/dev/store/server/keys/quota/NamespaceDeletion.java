package dev.store.server.keys.quota;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.DeleteNamespaceRequest;
import dev.store.api.v1.DeleteNamespaceResponse;
import dev.store.api.v1.NamespacesGrpc;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.v1.Command;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.quota.Namespaces;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.Records;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * One call of {@code Namespaces.Delete}. It runs the {@linkplain DeletionPlanner#STAGES stages} in order until its time is up. Nothing
 * records the progress: the next call, on any member, finds the finished stages empty.
 */
final class NamespaceDeletion {
    private static final String METHOD = NamespacesGrpc.getDeleteMethod().getFullMethodName();

    /** A call stops after the command that exceeds this time, well within the default timeout of clients. */
    private static final long CALL_NANOS = Duration.ofMillis(500).toNanos();

    private static final int REASON_CHARACTERS = 1_024;

    /** The records that a dry run names. The others accompany one of these. */
    private static final Map<RecordKind, String> SHOWN = Map.ofEntries(
            Map.entry(RecordKind.SERVICE, "services"),
            Map.entry(RecordKind.INSTANCE, "instances"),
            Map.entry(RecordKind.OVERRIDE, "instance_overrides"),
            Map.entry(RecordKind.CONFIG, "entries"),
            Map.entry(RecordKind.CONFIG_DELETED, "deleted_entries"),
            Map.entry(RecordKind.CONFIG_VERSION, "versions"),
            Map.entry(RecordKind.CONFIG_GRAY, "canary_releases"),
            Map.entry(RecordKind.CONFIG_RELEASE, "staged_releases"),
            Map.entry(RecordKind.CONFIG_SCHEMA, "schemas"),
            Map.entry(RecordKind.CONFIG_POLICY, "retention_policies"),
            Map.entry(RecordKind.APPROVAL_RULE, "approval_rules"),
            Map.entry(RecordKind.CHANGE_REQUEST, "change_requests"),
            Map.entry(RecordKind.LOCK_WAITER, "lock_holders_and_waiters"),
            Map.entry(RecordKind.BARRIER, "barriers_and_latches"),
            Map.entry(RecordKind.ZNODE, "znodes"));

    private final ServerContext context;
    private final Caller caller;
    private final DeleteNamespaceRequest request;
    private final String namespace;
    private final ByteString quotaKey;
    private final long endNanos = System.nanoTime() + CALL_NANOS;

    NamespaceDeletion(ServerContext context, Caller caller, DeleteNamespaceRequest request) {
        this.context = context;
        this.caller = caller;
        this.request = request;
        this.namespace = caller.namespace();
        this.quotaKey = RecordKey.of(RecordKind.QUOTA, namespace);
        if (namespace.equals(ScopedKey.DEFAULT_NAMESPACE)) {
            throw Requests.invalid(
                    "namespace: default (expected: another one, because it holds the users and the quotas)");
        }
        Requests.between(
                "length of override_reason", request.getOverrideReason().length(), 0, REASON_CHARACTERS);
    }

    CompletableFuture<DeleteNamespaceResponse> run() {
        return request.getDryRun() ? read(this::contents) : runFrom(0, 0);
    }

    private CompletableFuture<DeleteNamespaceResponse> runFrom(int stage, long items) {
        if (stage == DeletionPlanner.STAGES.size()) {
            return finish(items)
                    .thenCompose(response -> response.getDone() && response.getItems() > 0
                            ? announce().thenApply(_ -> response)
                            : CompletableFuture.completedFuture(response));
        }
        return read(view ->
                        DeletionPlanner.STAGES.get(stage).apply(new DeletionPlanner(context.replica(), view, caller)))
                .thenCompose(step -> {
                    Command command = step.command();
                    if (command == null) {
                        return runFrom(stage + 1, items);
                    }
                    return context.records().commitAndAwaitViews(command).thenCompose(result -> {
                        if (result.hasTxn() && !result.getTxn().getSucceeded()) {
                            return CompletableFuture.completedFuture(response(result.getRevision(), items)
                                    .setInUse(true)
                                    .build());
                        }
                        long total =
                                items + (result.hasZnode() ? result.getZnode().getTxnsCount() : step.items());
                        // A call never stops between stages, or a client that keeps writing could starve the later
                        // ones.
                        return step.more() && System.nanoTime() - endNanos > 0
                                ? CompletableFuture.completedFuture(
                                        response(result.getRevision(), total).build())
                                : runFrom(step.more() ? stage : stage + 1, total);
                    });
                });
    }

    /** Leaves a change in the history from which the event feed learns of the deletion. The other commands look like any deletions. */
    private CompletableFuture<?> announce() {
        ByteString key = RecordKey.of(RecordKind.ORIGIN, namespace);
        Records records = context.records();
        return records.commit(RecordCommand.by(caller)
                        .put(key, Empty.getDefaultInstance())
                        .build())
                .thenCompose(_ -> records.commitAndAwaitViews(
                        RecordCommand.by(caller).delete(key).build()));
    }

    /** The quota goes only if the namespace is empty, so that it keeps limiting clients that still write. */
    private CompletableFuture<DeleteNamespaceResponse> finish(long items) {
        record Rest(long revision, boolean data, boolean quota) {}
        return read(view -> new Rest(
                        view.revision(), leases() > 0 || !Namespaces.isEmpty(view, namespace), removesQuota(view)))
                .thenCompose(rest -> {
                    if (rest.data() || !rest.quota()) {
                        return CompletableFuture.completedFuture(response(rest.revision(), items)
                                .setDone(!rest.data())
                                .setInUse(rest.data())
                                .build());
                    }
                    Command removal = RecordCommand.by(caller.in(ScopedKey.DEFAULT_NAMESPACE))
                            .delete(quotaKey)
                            .build();
                    return context.records().commitAndAwaitViews(removal).thenCompose(removed -> finish(items + 1));
                });
    }

    private DeleteNamespaceResponse contents(KeyspaceView view) {
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put("keys", view.count(KeyRange.prefix(Scope.user(namespace).prefix()), 0));
        counts.put("leases", leases());
        counts.put("quota", removesQuota(view) ? 1L : 0L);
        long items = counts.values().stream().mapToLong(Long::longValue).sum();
        for (RecordKind kind : RecordKind.values()) {
            long count = kind == RecordKind.VERSION_FLOORS ? 0 : count(view, kind);
            items += count;
            if (SHOWN.containsKey(kind)) {
                counts.put(SHOWN.get(kind), count);
            }
        }
        DeleteNamespaceResponse.Builder response =
                response(view.revision(), items).setDone(items == 0);
        counts.values().removeIf(count -> count == 0);
        counts.forEach(
                (kind, count) -> response.addContentsBuilder().setKind(kind).setCount(count));
        return response.build();
    }

    /** Reads linearizably, and repeats the checks, because permissions and rules can change during a deletion. */
    private <T> CompletableFuture<T> read(Function<KeyspaceView, T> reader) {
        return context.reads().large(ReadOptions.getDefaultInstance(), view -> {
            RequiredPermission.manageAll(namespace).forEach(this::require);
            if (count(view, RecordKind.REGION_IMPORT) > 0) {
                throw new StoreException(
                        ErrorCode.READ_ONLY_COPY,
                        "namespace \"" + namespace
                                + "\" imports from another region; run \"store region detach\" first");
            }
            if (removesQuota(view)) {
                require(RequiredPermission.of(AccessKind.ACCESS_KIND_ACCESS, AccessAction.ACCESS_ACTION_WRITE));
            }
            if (count(view, RecordKind.APPROVAL_RULE) > 0) {
                requireOverride();
            }
            return reader.apply(view);
        });
    }

    private void requireOverride() {
        if (request.getOverrideReason().isBlank()) {
            throw new StoreException(
                    ErrorCode.APPROVAL_REQUIRED,
                    "namespace \"" + namespace
                            + "\" has approval rules; remove them first, or override them (--override)");
        }
        require(new RequiredPermission(
                List.of(AccessAction.ACCESS_ACTION_OVERRIDE),
                AccessKind.ACCESS_KIND_CONFIGURATION,
                namespace,
                NameRange.ALL));
    }

    private void require(RequiredPermission permission) {
        context.authorizer().require(caller, METHOD, permission);
    }

    private boolean removesQuota(KeyspaceView view) {
        return !request.getKeepQuota()
                && view.get(Scope.records(ScopedKey.DEFAULT_NAMESPACE).key(quotaKey), 0)
                        .isPresent();
    }

    private long leases() {
        return context.replica().leaseCounts().getOrDefault(namespace, 0L);
    }

    private long count(KeyspaceView view, RecordKind kind) {
        return view.count(KeyRange.prefix(Scope.records(namespace).key(RecordKey.of(kind))), 0);
    }

    private DeleteNamespaceResponse.Builder response(long revision, long items) {
        return DeleteNamespaceResponse.newBuilder()
                .setHeader(context.headers().at(revision))
                .setItems(items);
    }
}
