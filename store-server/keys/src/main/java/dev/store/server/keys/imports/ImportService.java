package dev.store.server.keys.imports;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.CheckImportRequest;
import dev.store.api.v1.CheckImportResponse;
import dev.store.api.v1.ImportBatch;
import dev.store.api.v1.ImportLimit;
import dev.store.api.v1.ImportRequest;
import dev.store.api.v1.ImportResponse;
import dev.store.api.v1.ImportScope;
import dev.store.api.v1.ImportedKey;
import dev.store.api.v1.ImportedLease;
import dev.store.api.v1.ImportsGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.ListWritesRequest;
import dev.store.api.v1.ListWritesResponse;
import dev.store.api.v1.ListZnodesRequest;
import dev.store.api.v1.ListZnodesResponse;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.HeapScale;
import dev.store.raft.access.AccessTable;
import dev.store.raft.consensus.datadir.DiskSpace;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.HistoryQuery;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.imports.ImportRequests;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.keyspace.znode.ZnodeKeys;
import dev.store.raft.keyspace.znode.ZnodePaths;
import dev.store.raft.v1.Area;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.ImportCommand;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.module.ServerContext;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The {@code store.v1.Imports} service. */
final class ImportService implements BindableService {
    private static final ReadOptions LINEARIZABLE = ReadOptions.getDefaultInstance();

    private final ServerContext context;
    private final Supplier<ZnodeImports> znodes;

    ImportService(ServerContext context, Supplier<ZnodeImports> znodes) {
        this.context = context;
        this.znodes = znodes;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(ImportsGrpc.getServiceDescriptor(), Caller.STORE)
                .unary(
                        ImportsGrpc.getWriteMethod(),
                        MethodPermission.<ImportRequest>writes(mayImport(ImportRequest::getBatch))
                                .asAdminAction(),
                        this::write)
                .unary(
                        ImportsGrpc.getCheckMethod(),
                        MethodPermission.<CheckImportRequest>reads(mayImport(CheckImportRequest::getBatch)),
                        this::check)
                .unary(ImportsGrpc.getListWritesMethod(), mayRead(ListWritesRequest::getScope), this::listWrites)
                .unary(ImportsGrpc.getListZnodesMethod(), mayRead(ImportService::scope), this::listZnodes)
                .bound();
    }

    private <Q> MethodPermission.Check<Q> mayImport(Function<Q, ImportBatch> batch) {
        return (permissions, caller, request) -> {
            ImportScope scope = batch.apply(request).getScope();
            ImportRequests.authorize(permissions, within(caller, scope).namespace(), scope);
        };
    }

    private <Q> MethodPermission<Q> mayRead(Function<Q, ImportScope> scopeOf) {
        return MethodPermission.reads((permissions, caller, request) -> {
            ImportScope scope = scopeOf.apply(request);
            ImportRequests.authorizeRead(permissions, within(caller, scope).namespace(), scope);
        });
    }

    private Caller within(Caller caller, ImportScope scope) {
        return scope.hasZnode() ? caller.in(znodes.get().namespace()) : caller;
    }

    private static ImportScope scope(ListZnodesRequest request) {
        return ImportScope.newBuilder().setZnode(request.getZnode()).build();
    }

    /** Completes when this member knows all earlier batches. */
    private CompletableFuture<Long> admit(ImportBatch batch) {
        ImportRequests.validate(batch);
        return context.records().fresh(LINEARIZABLE);
    }

    private CompletableFuture<ImportResponse> write(Caller sender, ImportRequest request) {
        ImportBatch batch = request.getBatch();
        Caller caller = within(sender, batch.getScope());
        Command.Builder command =
                caller.command().setArea(batch.getScope().hasZnode() ? Area.AREA_RECORDS : Area.AREA_USER);
        return admit(batch)
                .thenCompose(admitted -> context.records()
                        .commitAndAwaitViews(
                                command.setImportBatch(prepare(caller, batch)).build()))
                .thenApply(result -> ImportResponse.newBuilder()
                        .setHeader(context.headers().at(result.getRevision()))
                        .setChanged(result.getImported())
                        .build());
    }

    private ImportCommand prepare(Caller caller, ImportBatch batch) {
        if (batch.getScope().hasZnode()) {
            return znodes.get().prepare(caller, batch);
        }
        long newLeases = batch.getLeasesList().stream()
                .filter(lease -> context.replica().lease(lease.getLeaseId()).isEmpty())
                .count();
        return ImportCommand.newBuilder()
                .setBatch(batch)
                .setNewLeases((int) newLeases)
                .build();
    }

    private CompletableFuture<CheckImportResponse> check(Caller sender, CheckImportRequest request) {
        ImportBatch batch = request.getBatch();
        Caller caller = within(sender, batch.getScope());
        return admit(batch)
                .thenCompose(revision -> context.reads()
                        .large(
                                ReadOptions.newBuilder()
                                        .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                                        .build(),
                                view -> check(caller, batch, view)));
    }

    private CheckImportResponse check(Caller caller, ImportBatch batch, KeyspaceView view) {
        ImportRequests.requireReachable(batch.getSourceRevision(), view.revision());
        ImportCommand command = prepare(caller, batch);
        CheckImportResponse.Builder response = batch.getScope().hasZnode()
                ? znodes.get().check(caller, command)
                : checkKeys(caller.namespace(), command, view);
        // The log, the history and the current records each hold a copy.
        return response.addLimits(ImportLimit.newBuilder()
                        .setName("bytes on the member's disk")
                        .setNeeded(3L * batch.getSerializedSize())
                        .setFree(freeDiskBytes()))
                .setHeader(context.headers().at(view.revision()))
                .build();
    }

    private long freeDiskBytes() {
        return context.settings().node().data().toFile().getUsableSpace() - DiskSpace.SHORT_BYTES;
    }

    private CheckImportResponse.Builder checkKeys(String namespace, ImportCommand command, KeyspaceView view) {
        for (ImportedLease lease : command.getBatch().getLeasesList()) {
            context.replica()
                    .lease(lease.getLeaseId())
                    .ifPresent(present -> ImportRequests.requireSameLease(lease, namespace, present));
            requireNotInUse(lease.getLeaseId(), view);
        }
        Scope scope = Scope.user(namespace);
        long keys = 0;
        long bytes = 0;
        Map<Long, Integer> attached = new TreeMap<>();
        for (ImportedKey key : command.getBatch().getKeysList()) {
            boolean isNew = key.hasIfModRevision() && key.getIfModRevision() == 0;
            KeyRecord present =
                    isNew ? null : view.get(scope.key(key.getKey()), 0).orElse(null);
            if (present != null) {
                keys--;
                attached.merge(present.leaseId(), -1, Integer::sum);
                bytes -= key.getKey().size() + present.value().size();
            }
            if (!key.getDelete()) {
                keys++;
                attached.merge(key.getLeaseId(), 1, Integer::sum);
                bytes += key.getKey().size() + key.getValue().size();
            }
        }
        long leases = context.replica().leaseCounts().values().stream()
                .mapToLong(Long::longValue)
                .sum();
        return CheckImportResponse.newBuilder()
                .addAllLimits(context.quotas().limits(namespace, keys, bytes, command.getNewLeases()))
                .addLimits(ImportLimit.newBuilder()
                        .setName("leases of the cluster")
                        .setNeeded(command.getNewLeases())
                        .setFree(HeapScale.of(Limits.LEASES) - leases))
                .addAllLimits(roomOnLeases(attached));
    }

    /** Clients can choose the ids of leases. A lease with keys, none of which was imported, is therefore another client's. */
    private void requireNotInUse(long leaseId, KeyspaceView view) {
        List<ByteString> keys = context.replica().leaseKeys(leaseId);
        if (!keys.isEmpty()
                && keys.stream()
                        .allMatch(key -> view.get(key, 0)
                                .filter(found -> found.importRevision() == 0)
                                .isPresent())) {
            throw ImportRequests.leaseExists(leaseId);
        }
    }

    /** A lease that an earlier import has created may have keys under another prefix. */
    private List<ImportLimit> roomOnLeases(Map<Long, Integer> added) {
        List<ImportLimit> limits = new ArrayList<>();
        added.forEach((id, count) -> context.replica()
                .lease(id)
                .ifPresent(lease -> limits.add(ImportLimit.newBuilder()
                        .setName("keys on lease " + id)
                        .setNeeded(count)
                        .setFree((long) Limits.LEASE_KEYS - lease.attachedKeys())
                        .build())));
        return limits;
    }

    private CompletableFuture<ListWritesResponse> listWrites(Caller caller, ListWritesRequest request) {
        ImportScope scope = request.getScope();
        ImportRequests.validate(scope);
        String namespace = within(caller, scope).namespace();
        KeyRange range = scope.hasZnode()
                ? ZnodeKeys.subtree(Scope.records(namespace), scope.getZnode())
                : Requests.range(
                        namespace,
                        KeySelector.newBuilder().setPrefix(scope.getPrefix()).build());
        return context.reads().large(LINEARIZABLE, view -> {
            Requests.between("after_revision", request.getAfterRevision(), 0, view.revision());
            return writes(range, request, view.revision());
        });
    }

    private ListWritesResponse writes(KeyRange range, ListWritesRequest request, long newest) {
        HistoryQuery query =
                new HistoryQuery(range, true, true, false, Limits.DEFAULT_PAGE_BYTES, Limits.DEFAULT_PAGE_BYTES);
        Set<Long> revisions = new TreeSet<>();
        long through = request.getAfterRevision();
        ByteString resumeAfter = null;
        // The first revision is read to its end, so that each page makes progress.
        while (through == request.getAfterRevision() && through < newest) {
            History.HistoryPage page = context.replica().history().read(query, through + 1, resumeAfter, newest);
            for (RevisionEvents revision : page.revisions()) {
                if (revision.events().stream().anyMatch(event -> isWrite(event, request.getScope()))) {
                    revisions.add(revision.revision());
                }
            }
            through = page.throughRevision();
            resumeAfter = page.resumeAfterKey();
        }
        revisions.remove(through + 1);
        return ListWritesResponse.newBuilder()
                .setHeader(context.headers().at(newest))
                .addAllRevisions(revisions)
                .setThroughRevision(through)
                .build();
    }

    private static boolean isWrite(KeyEvent event, ImportScope scope) {
        return !event.by().startsWith(AccessTable.SYSTEM_PREFIX)
                && (!scope.hasZnode()
                        || ZnodePaths.isWithin(ZnodeKeys.path(ScopedKey.key(event.scopedKey())), scope.getZnode()));
    }

    private CompletableFuture<ListZnodesResponse> listZnodes(Caller caller, ListZnodesRequest request) {
        ImportRequests.validate(scope(request));
        return context.reads()
                .large(
                        LINEARIZABLE,
                        view -> znodes.get()
                                .list(within(caller, scope(request)), request, view)
                                .setHeader(context.headers().at(view.revision()))
                                .build());
    }
}
