package dev.store.server.zookeeper;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessKind;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.znode.Znode;
import dev.store.raft.keyspace.znode.ZnodeAcls;
import dev.store.raft.keyspace.znode.ZnodePaths;
import dev.store.raft.keyspace.znode.ZnodePermissions;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeOp;
import dev.store.raft.v1.ZnodeTxn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The layout of service registrations in the tree: {@code ROOT/SERVICE/ID} with Curator's JSON, and
 * {@code ROOT/SERVICE/providers/URL} for Dubbo's interfaces. The service is always named by the path and never by the data,
 * so that the permission check and the {@link ServiceMirror} agree. Thread-safe.
 */
final class ServicePaths {
    private static final String PROVIDERS = "providers";

    /** Each ends with a slash. The longest is first, because a path belongs to the innermost root. */
    private final List<String> roots;

    private final ZnodeTree tree;

    /** What a node at a path can be. */
    enum Kind {
        DIRECTORY,
        CURATOR,
        DUBBO
    }

    record Location(String service, Kind kind) {}

    /**
     * A node that registers an instance, though perhaps not a valid one.
     *
     * @param readable whether the ACLs of the node and its parent let Store publish it
     */
    record Registration(String path, Location location, ByteString data, long mzxid, boolean readable) {}

    ServicePaths(List<String> roots, ZnodeTree tree) {
        this.roots = roots.stream()
                .map(ZnodePaths::below)
                .distinct()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        this.tree = tree;
    }

    /** Null if a node at the path cannot affect any service. */
    @Nullable
    Location locate(String path) {
        for (String root : roots) {
            if (path.startsWith(root)) {
                String[] names = path.substring(root.length()).split("/", 4);
                boolean providers = names.length > 1 && names[1].equals(PROVIDERS);
                return switch (names.length) {
                    case 1 -> new Location(names[0], Kind.DIRECTORY);
                    case 2 -> new Location(names[0], providers ? Kind.DIRECTORY : Kind.CURATOR);
                    case 3 -> providers ? new Location(names[0], Kind.DUBBO) : null;
                    default -> null;
                };
            }
        }
        return null;
    }

    /** The names of the nodes that may hold registrations. */
    List<String> services() {
        return tree.read(nodes -> roots.stream()
                .flatMap(root -> nodes.children(ZnodePaths.parent(root)).stream())
                .toList());
    }

    /** The registrations of a service, under all roots. */
    List<Registration> registrations(String service) {
        return tree.read(nodes -> {
            List<Registration> found = new ArrayList<>();
            for (String root : roots) {
                collect(nodes, root + service, service, found);
                collect(nodes, root + service + "/" + PROVIDERS, service, found);
            }
            return found;
        });
    }

    private void collect(Znodes nodes, String directory, String service, List<Registration> found) {
        Znode parent = nodes.find(directory);
        if (parent == null) {
            return;
        }
        for (String name : nodes.children(directory)) {
            String path = directory + "/" + name;
            Location location = locate(path);
            Znode node = Objects.requireNonNull(nodes.find(path));
            ByteString data = node.value().getData();
            // Dubbo keeps persistent directories and plain texts where Curator would keep instances.
            if (location != null
                    && location.service.equals(service)
                    && (location.kind == Kind.DUBBO
                            || (location.kind == Kind.CURATOR && (node.owner() != 0 || CuratorJson.isObject(data))))) {
                boolean readable = isReadable(parent) && isReadable(node);
                found.add(new Registration(path, location, data, node.value().getMzxid(), readable));
            }
        }
    }

    /**
     * Whether a node's ACL lets everyone read it, or a token of Store. Dubbo restricts its nodes to their creator whenever it
     * has a credential. If that is a token, Store's permissions decide who sees the instance.
     */
    private static boolean isReadable(Znode node) {
        List<ZnodeAcl> acl = node.value().getAclList();
        return acl.isEmpty()
                || acl.stream()
                        .filter(entry -> (entry.getPermissions() & ZnodeAcls.READ) != 0)
                        .map(ZnodeAcl::getIdentity)
                        .anyMatch(reader -> reader.equals(ZnodeAcls.ANYONE)
                                || (reader.getScheme().equals(AclRequests.DIGEST)
                                        && reader.getText().startsWith(ClientIdentity.TOKEN_USER)));
    }

    /** Fails if a request would add, change or remove an instance of a service that the caller may not write. */
    void check(Request request, ZnodePermissions permissions) {
        if (request.body() instanceof Request.Write write) {
            check(write.txn(), permissions);
        }
    }

    void check(ZnodeTxn txn, ZnodePermissions permissions) {
        for (ZnodeOp op : txn.getOpsList()) {
            // Any number gives the same location.
            Location location = locate(op.getSequential() ? op.getZnode() + "0" : op.getZnode());
            if (location != null && op.getType() != ZnodeOp.Type.TYPE_CHECK && affectsInstance(op, location.kind)) {
                permissions
                        .granted()
                        .require(RequiredPermission.write(
                                AccessKind.ACCESS_KIND_SERVICES,
                                permissions.namespace(),
                                NameRange.of(location.service)));
            }
        }
    }

    private boolean affectsInstance(ZnodeOp op, Kind kind) {
        return switch (kind) {
            case DIRECTORY -> op.getType() == ZnodeOp.Type.TYPE_SET_ACL;
            case DUBBO -> true;
            case CURATOR ->
                CuratorJson.isObject(op.getData())
                        || (op.getType() != ZnodeOp.Type.TYPE_CREATE && mayBeInstance(op.getZnode()));
        };
    }

    /** A node that this member does not know may just have been created through another member. */
    private boolean mayBeInstance(String path) {
        return tree.read(nodes -> {
            Znode node = nodes.find(path);
            return node == null || CuratorJson.isObject(node.value().getData());
        });
    }
}
