package dev.store.server.keys.quota;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.DeleteNamespaceRequest;
import dev.store.api.v1.DeleteNamespaceResponse;
import dev.store.api.v1.ListNamespacesRequest;
import dev.store.api.v1.ListNamespacesResponse;
import dev.store.api.v1.NamespacesGrpc;
import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.quota.Namespaces;
import dev.store.server.kernel.read.Reads;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The {@code store.v1.Namespaces} service, which deletes namespaces, and lists those with data of a kind that the caller may read. */
final class NamespaceService implements BindableService {
    private static final int MAX_PAGE = 1_000;

    private static final List<Data> DATA = List.of(
            new Data(AccessKind.ACCESS_KIND_KEYS, ScopedKey.USER_AREA, ByteString.EMPTY),
            Data.records(AccessKind.ACCESS_KIND_SERVICES, RecordKind.SERVICE),
            Data.records(AccessKind.ACCESS_KIND_CONFIGURATION, RecordKind.CONFIG),
            Data.records(AccessKind.ACCESS_KIND_CONFIGURATION, RecordKind.CONFIG_DELETED),
            Data.records(AccessKind.ACCESS_KIND_CONFIGURATION, RecordKind.CONFIG_SCHEMA),
            Data.records(AccessKind.ACCESS_KIND_LOCKS, RecordKind.LOCK_WAITER),
            Data.records(AccessKind.ACCESS_KIND_LOCKS, RecordKind.BARRIER),
            Data.records(AccessKind.ACCESS_KIND_LOCKS, RecordKind.BARRIER_PARTY));

    /** Where a namespace stores data that needs a permission of this kind. */
    private record Data(AccessKind kind, byte area, ByteString prefix) {
        static Data records(AccessKind kind, RecordKind records) {
            return new Data(kind, ScopedKey.RECORD_AREA, RecordKey.of(records));
        }

        boolean isReadableIn(String namespace, PermissionSet permissions, KeyspaceView view) {
            if (!permissions.allowsSome(AccessAction.ACCESS_ACTION_READ, kind, namespace)) {
                return false;
            }
            KeyRange range = KeyRange.prefix(ScopedKey.prefix(namespace, area).concat(prefix));
            try (KeyspaceView.KeyCursor first = view.scan(range, 0)) {
                return first.next();
            }
        }
    }

    private static final MethodPermission<DeleteNamespaceRequest> DELETE =
            MethodPermission.<DeleteNamespaceRequest>writes((permissions, caller, request) ->
                            RequiredPermission.manageAll(caller.namespace()).forEach(permissions::require))
                    .asAdminAction();

    private final ServerContext context;

    NamespaceService(ServerContext context) {
        this.context = context;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(NamespacesGrpc.getServiceDescriptor(), Caller.STORE)
                .unary(NamespacesGrpc.getListMethod(), MethodPermission.anyPermission(), this::list)
                .unary(NamespacesGrpc.getDeleteMethod(), DELETE, this::delete)
                .bound();
    }

    private CompletableFuture<DeleteNamespaceResponse> delete(Caller caller, DeleteNamespaceRequest request) {
        return new NamespaceDeletion(context, caller, request).run();
    }

    private CompletableFuture<ListNamespacesResponse> list(Caller caller, ListNamespacesRequest request) {
        Requests.between("limit", request.getLimit(), 0, MAX_PAGE);
        if (!request.getAfter().isEmpty()) {
            Requests.name("after", request.getAfter());
        }
        int limit = request.getLimit() == 0 ? MAX_PAGE : request.getLimit();
        return context.reads().large(Reads.LOCAL, view -> {
            PermissionSet permissions = context.authorizer().permissions(caller);
            List<String> found = Namespaces.list(
                    view,
                    request.getAfter(),
                    limit + 1,
                    namespace -> DATA.stream().anyMatch(data -> data.isReadableIn(namespace, permissions, view)));
            return ListNamespacesResponse.newBuilder()
                    .setHeader(context.headers().at(view.revision()))
                    .addAllNamespaces(found.subList(0, Math.min(limit, found.size())))
                    .setMore(found.size() > limit)
                    .build();
        });
    }
}
