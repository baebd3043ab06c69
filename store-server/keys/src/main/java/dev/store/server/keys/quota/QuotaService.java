package dev.store.server.keys.quota;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ListQuotasRequest;
import dev.store.api.v1.ListQuotasResponse;
import dev.store.api.v1.Quota;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.RangeResult;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.SetQuotaRequest;
import dev.store.api.v1.SetQuotaResponse;
import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.QuotaRecord;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.quota.UsageReport;
import dev.store.server.kernel.read.BulkReads;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.Records;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The {@code store.v1.Quotas} service. The quotas of all namespaces are stored as records in the namespace
 * {@code default}.
 */
final class QuotaService implements BindableService {
    private static final RequiredPermission ALL =
            RequiredPermission.of(AccessKind.ACCESS_KIND_ACCESS, AccessAction.ACCESS_ACTION_READ);
    private static final List<AccessKind> DATA = List.of(
            AccessKind.ACCESS_KIND_KEYS,
            AccessKind.ACCESS_KIND_SERVICES,
            AccessKind.ACCESS_KIND_CONFIGURATION,
            AccessKind.ACCESS_KIND_LOCKS);
    private static final List<AccessAction> ACTIONS = List.of(
            AccessAction.ACCESS_ACTION_READ, AccessAction.ACCESS_ACTION_WRITE, AccessAction.ACCESS_ACTION_MANAGE);

    private final Authorizer authorizer;
    private final Records records;
    private final BulkReads reads;
    private final ResponseHeaders headers;
    private final UsageReport usageReport;

    QuotaService(ServerContext context) {
        authorizer = context.authorizer();
        records = context.records();
        reads = new BulkReads(context.reads());
        headers = context.headers();
        usageReport = new UsageReport(context.quotas());
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(QuotasGrpc.getServiceDescriptor(), Caller.STORE, WorkClass.ADMINISTRATION)
                .unary(
                        QuotasGrpc.getSetQuotaMethod(),
                        MethodPermission.of(AccessKind.ACCESS_KIND_ACCESS, AccessAction.ACCESS_ACTION_WRITE),
                        this::set)
                .unary(QuotasGrpc.getListQuotasMethod(), MethodPermission.reads(QuotaService::check), this::list)
                .bound();
    }

    private CompletableFuture<SetQuotaResponse> set(Caller caller, SetQuotaRequest request) {
        Quota quota = validated(request.getQuota());
        ByteString key = RecordKey.of(RecordKind.QUOTA, caller.namespace());
        RecordCommand command = RecordCommand.by(caller.in(ScopedKey.DEFAULT_NAMESPACE));
        if (request.hasExpected()) {
            if (isUnlimited(request.getExpected())) {
                command.whenMissing(key);
            } else {
                command.whenEqual(key, record(request.getExpected()));
            }
            command.otherwiseRead(key);
        }
        return records.commitAndAwaitViews(
                        (isUnlimited(quota) ? command.delete(key) : command.put(key, record(quota))).build())
                .thenApply(result -> {
                    SetQuotaResponse.Builder response =
                            SetQuotaResponse.newBuilder().setHeader(headers.at(result.getRevision()));
                    if (request.hasExpected() && !result.getTxn().getSucceeded()) {
                        response.setConflict(
                                storedQuota(result.getTxn().getResults(0).getRange()));
                    }
                    return response.build();
                });
    }

    static Quota validated(Quota quota) {
        notNegative("keys", quota.getKeys());
        notNegative("bytes", quota.getBytes());
        notNegative("leases", quota.getLeases());
        notNegative("watches", quota.getWatches());
        notNegative("changes_per_second", quota.getChangesPerSecond());
        return quota;
    }

    static boolean isUnlimited(Quota quota) {
        return quota.equals(Quota.getDefaultInstance());
    }

    static QuotaRecord record(Quota quota) {
        return QuotaRecord.newBuilder().setQuota(quota).build();
    }

    private static Quota storedQuota(RangeResult read) {
        try {
            return read.getEntriesCount() == 0
                    ? Quota.getDefaultInstance()
                    : QuotaRecord.parseFrom(read.getEntries(0).getValue()).getQuota();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a stored quota cannot be parsed", e);
        }
    }

    private static void notNegative(String what, long limit) {
        if (limit < 0) {
            throw new StoreException(ErrorCode.INVALID_ARGUMENT, what + ": " + limit + " (expected: at least 0)");
        }
    }

    private static void check(PermissionSet permissions, Caller caller, ListQuotasRequest request) {
        if (request.getNamespace().isEmpty() || maySee(permissions, caller.namespace())) {
            permissions.requireAny();
        } else {
            permissions.require(ALL);
        }
    }

    /** A caller can see the quota and usage of each namespace in which it has a permission. */
    static boolean maySee(PermissionSet permissions, String namespace) {
        return permissions.allows(ALL)
                || DATA.stream()
                        .anyMatch(kind ->
                                ACTIONS.stream().anyMatch(action -> permissions.allowsSome(action, kind, namespace)));
    }

    private CompletableFuture<ListQuotasResponse> list(Caller caller, ListQuotasRequest request) {
        Predicate<String> wanted =
                namespace -> (request.getNamespace().isEmpty() || namespace.equals(request.getNamespace()))
                        && maySee(authorizer.permissions(caller), namespace);
        return reads.read(
                ReadOptions.getDefaultInstance(),
                view -> ListQuotasResponse.newBuilder()
                        .setHeader(headers.at(view.revision()))
                        .addAllNamespaces(usageReport.list(view, request.getAll(), wanted))
                        .build());
    }
}
