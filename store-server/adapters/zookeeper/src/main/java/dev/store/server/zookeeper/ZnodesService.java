package dev.store.server.zookeeper;

import com.google.common.collect.Comparators;
import dev.store.api.Limits;
import dev.store.api.error.StoreException;
import dev.store.api.v1.GetZnodeRequest;
import dev.store.api.v1.GetZnodeResponse;
import dev.store.api.v1.ZnodesGrpc;
import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.keyspace.znode.Znode;
import dev.store.raft.keyspace.znode.ZnodeAcls;
import dev.store.raft.keyspace.znode.ZnodePaths;
import dev.store.raft.keyspace.znode.ZnodePermissions;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.read.BulkReads;
import dev.store.server.kernel.read.Reads;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@code store.v1.Znodes} service, through which the console reads the tree. It shows no more than the ZooKeeper port shows
 * to a client with the same permissions and without a ZooKeeper identity.
 */
final class ZnodesService implements BindableService {
    private static final int DEFAULT_PAGE = 100;

    /** This many of the longest paths and the largest data still fit into one gRPC message. */
    private static final int MAX_PAGE = 500;

    private final ServerContext context;
    private final ZnodeTree tree;
    private final IntSupplier port;
    private final String namespace;
    private final BulkReads reads;

    /** A node and the unsorted names of its children, copied under the tree's monitor. */
    private record Listing(@Nullable Znode node, List<String> names) {}

    /** @param port the number of this member's ZooKeeper port; 0 if it is closed */
    ZnodesService(ServerContext context, ZnodeTree tree, IntSupplier port) {
        this.context = context;
        this.tree = tree;
        this.port = port;
        this.namespace = context.settings().get(ZooKeeperSettings.class).namespace();
        this.reads = new BulkReads(context.reads());
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(ZnodesGrpc.getServiceDescriptor(), Caller.STORE)
                .unary(ZnodesGrpc.getGetMethod(), MethodPermission.reads(ZnodesService::authorize), this::get)
                .bound();
    }

    private static void authorize(PermissionSet granted, Caller caller, GetZnodeRequest request) {
        ZnodePermissions permissions = new ZnodePermissions(granted, caller.namespace());
        permissions.requireSession();
        permissions.requireRead(path(request));
    }

    private static String path(GetZnodeRequest request) {
        return request.getPath().isEmpty() ? ZnodePaths.ROOT : request.getPath();
    }

    private CompletableFuture<GetZnodeResponse> get(Caller caller, GetZnodeRequest request) {
        Requests.namespace(request.getNamespace());
        Requests.read(request.getRead());
        Requests.between("limit", request.getLimit(), 0, MAX_PAGE);
        if (!ZnodePaths.isValid(path(request))) {
            throw Requests.invalid("path: \"" + Requests.printable(request.getPathBytes())
                    + "\" (expected: a ZooKeeper path such as /app/workers, of at most " + Limits.ZNODE_PATH_BYTES
                    + " bytes)");
        }
        return context.records()
                .fresh(request.getRead())
                .thenCompose(revision -> reads.read(Reads.LOCAL, view -> respond(caller, request, revision)));
    }

    /** Runs on the read pool, because a node can have hundreds of thousands of children. */
    private GetZnodeResponse respond(Caller caller, GetZnodeRequest request, long revision) {
        GetZnodeResponse.Builder response =
                GetZnodeResponse.newBuilder().setHeader(context.headers().at(revision));
        if (passes(caller, ZnodePermissions::requireSession)) {
            response.setTreeNamespace(namespace).setPort(port.getAsInt());
        }
        if (!caller.namespace().equals(namespace)) {
            return response.build();
        }
        String path = path(request);
        Listing listing = tree.read(nodes ->
                new Listing(nodes.find(path), Arrays.asList(nodes.children(path).toArray(new String[0]))));
        Znode node = listing.node();
        if (node == null) {
            return response.build();
        }
        if (!aclAllows(caller, path, node)) {
            return response.setNode(ZnodeMessages.restricted(path)).build();
        }
        if (passes(caller, permissions -> permissions.requireList(path))) {
            addPage(caller, request, listing.names(), response);
        } else {
            response.setChildrenDenied(true);
        }
        return response.setNode(ZnodeMessages.complete(path, node)).build();
    }

    private void addPage(
            Caller caller, GetZnodeRequest request, List<String> names, GetZnodeResponse.Builder response) {
        int limit = request.getLimit() == 0 ? DEFAULT_PAGE : request.getLimit();
        List<String> first = names.stream()
                .filter(name -> name.compareTo(request.getStart()) >= 0)
                .collect(Comparators.least(limit + 1, Comparator.<String>naturalOrder()));
        if (first.size() > limit) {
            response.setNextStart(first.get(limit));
        }
        for (String name : first.subList(0, Math.min(limit, first.size()))) {
            String path = ZnodePaths.below(path(request)) + name;
            Znode node =
                    tree.read(nodes -> Optional.ofNullable(nodes.find(path))).orElse(null);
            if (node != null) {
                response.addChildren(
                        aclAllows(caller, path, node)
                                ? ZnodeMessages.summary(path, node)
                                : ZnodeMessages.restricted(path));
            }
        }
    }

    /** ACLs apply in every access mode, so a super user needs a role that grants {@code manage}, as on the port. */
    private boolean aclAllows(Caller caller, String path, Znode node) {
        Authorizer authorizer = context.authorizer();
        return (ZnodeAcls.granted(node.value().getAclList(), List.of()) & ZnodeAcls.READ) != 0
                || (authorizer.isValid(caller)
                        && new ZnodePermissions(authorizer.table().permissions(caller), namespace).isSuperUser(path));
    }

    /** Whether the caller passes a check in the tree's namespace. */
    private boolean passes(Caller caller, Consumer<ZnodePermissions> check) {
        try {
            check.accept(new ZnodePermissions(context.authorizer().permissions(caller), namespace));
            return true;
        } catch (StoreException e) {
            return false;
        }
    }
}
