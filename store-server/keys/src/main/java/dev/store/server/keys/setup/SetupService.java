package dev.store.server.keys.setup;

import com.google.protobuf.MessageLite;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.SetupApplyRequest;
import dev.store.api.v1.SetupApplyResponse;
import dev.store.api.v1.SetupChange;
import dev.store.api.v1.SetupExportRequest;
import dev.store.api.v1.SetupExportResponse;
import dev.store.api.v1.SetupGrpc;
import dev.store.api.v1.SetupItem;
import dev.store.api.v1.SetupKind;
import dev.store.api.v1.SetupPlanRequest;
import dev.store.api.v1.SetupPlanResponse;
import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.module.ServerContext;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The {@code store.v1.Setup} service: exports, plans and applies the setup of the cluster. */
final class SetupService implements BindableService {
    private final ServerContext context;
    private final SetupParts parts;

    SetupService(ServerContext context, SetupParts parts) {
        this.context = context;
        this.parts = parts;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(SetupGrpc.getServiceDescriptor(), Caller.STORE, WorkClass.ADMINISTRATION)
                .unary(
                        SetupGrpc.getExportMethod(),
                        MethodPermission.<SetupExportRequest>reads((permissions, _, request) ->
                                requireAll(permissions, parts.kinds(), request.getNamespace())),
                        this::export)
                .unary(
                        SetupGrpc.getPlanMethod(),
                        MethodPermission.<SetupPlanRequest>reads(
                                (permissions, _, request) -> authorize(permissions, request)),
                        this::plan)
                .unary(
                        SetupGrpc.getApplyMethod(),
                        MethodPermission.<SetupApplyRequest>writes(
                                        (permissions, _, request) -> authorize(permissions, request))
                                .asAdminAction(),
                        this::apply)
                .bound();
    }

    private void authorize(PermissionSet permissions, SetupPlanRequest request) {
        permissions.requireAny();
        requireAll(permissions, request.getPruneList(), request.getNamespace());
        selected(request).forEach(item -> requireRead(permissions, ItemId.of(item)));
    }

    /** The caller must be allowed to read too, because a conflict tells it what an item is not. */
    private void authorize(PermissionSet permissions, SetupApplyRequest request) {
        permissions.requireAny();
        for (SetupChange change : request.getChangesList()) {
            ItemId id = ItemId.of(change);
            requireRead(permissions, id);
            parts.of(id.kind()).toMake(change).forEach(permissions::require);
        }
    }

    private void requireRead(PermissionSet permissions, ItemId id) {
        parts.of(id.kind()).requireRead(permissions, id.namespace(), id.name());
    }

    private void requireAll(PermissionSet permissions, Collection<SetupKind> kinds, String namespace) {
        String scope = namespace.isEmpty() ? SetupPart.ALL_NAMESPACES : namespace;
        within(kinds, namespace).forEach(kind -> parts.of(kind).requireRead(permissions, scope, ""));
    }

    private static Stream<SetupKind> within(Collection<SetupKind> kinds, String namespace) {
        return kinds.stream().distinct().filter(kind -> namespace.isEmpty() || ItemId.hasNamespace(kind));
    }

    private static Stream<SetupItem> selected(SetupPlanRequest request) {
        return request.getItemsList().stream()
                .filter(item ->
                        request.getNamespace().isEmpty() || item.getNamespace().equals(request.getNamespace()));
    }

    private CompletableFuture<SetupExportResponse> export(Caller caller, SetupExportRequest request) {
        return context.reads().compute(caller, ReadOptions.getDefaultInstance(), view -> {
            StoredSetup stored = new StoredSetup(view, parts);
            return limited(SetupExportResponse.newBuilder()
                    .setHeader(context.headers().at(view.revision()))
                    .addAllItems(within(parts.kinds(), request.getNamespace())
                            .flatMap(kind -> stored.all(kind, request.getNamespace()).stream()
                                    .map(parts.of(kind)::exported))
                            .sorted(Comparator.comparing(ItemId::of))
                            .toList())
                    .build());
        });
    }

    private CompletableFuture<SetupPlanResponse> plan(Caller caller, SetupPlanRequest request) {
        return context.reads().compute(caller, ReadOptions.getDefaultInstance(), view -> {
            StoredSetup stored = new StoredSetup(view, parts);
            SetupPlanResponse.Builder response =
                    differences(stored, request).setHeader(context.headers().at(view.revision()));
            if (!request.getCompareOnly()) {
                String method = SetupGrpc.getPlanMethod().getFullMethodName();
                SetupPlan plan = SetupPlan.of(parts, response.getChangesList(), request.getAllowList());
                plan.changes()
                        .forEach((id, change) -> parts.of(id.kind())
                                .toMake(change)
                                .forEach(permission -> context.authorizer().require(caller, method, permission)));
                response.addAllWarnings(
                        plan.check(stored, caller, context.authorizer().table()));
            }
            return limited(response.build());
        });
    }

    private SetupPlanResponse.Builder differences(StoredSetup stored, SetupPlanRequest request) {
        Set<ItemId> listed = new HashSet<>();
        SortedMap<ItemId, SetupChange> changes = new TreeMap<>();
        selected(request).map(parts::canonical).forEach(wanted -> {
            ItemId id = ItemId.of(wanted);
            if (!listed.add(id)) {
                throw SetupPlan.listedTwice(id);
            }
            if (!stored.has(id, wanted)) {
                SetupChange.Builder change = SetupChange.newBuilder().setAfter(wanted);
                stored.find(id).ifPresent(change::setBefore);
                changes.put(id, change.build());
            }
        });
        int unchanged = listed.size() - changes.size();
        within(request.getPruneList(), request.getNamespace())
                .flatMap(kind -> stored.all(kind, request.getNamespace()).stream())
                .filter(item -> !listed.contains(ItemId.of(item)))
                .forEach(item -> changes.put(
                        ItemId.of(item),
                        SetupChange.newBuilder().setBefore(item).build()));
        return SetupPlanResponse.newBuilder().addAllChanges(changes.values()).setUnchanged(unchanged);
    }

    private CompletableFuture<SetupApplyResponse> apply(Caller caller, SetupApplyRequest request) {
        if (request.getChangesCount() == 0) {
            throw Requests.invalid("changes: none (expected: the changes of a plan)");
        }
        return new SetupWriter(
                        context, parts, caller, SetupPlan.of(parts, request.getChangesList(), request.getAllowList()))
                .run()
                .thenApply(revision -> SetupApplyResponse.newBuilder()
                        .setHeader(context.headers().at(revision))
                        .build());
    }

    private static <R extends MessageLite> R limited(R response) {
        if (response.getSerializedSize() > Limits.RESULT_BYTES) {
            throw new StoreException(
                    ErrorCode.RESULT_TOO_LARGE,
                    "setup: more than " + Limits.RESULT_BYTES
                            + " bytes (expected: less; select one namespace at a time)");
        }
        return response;
    }
}
