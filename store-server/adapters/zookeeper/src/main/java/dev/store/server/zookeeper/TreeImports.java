package dev.store.server.zookeeper;

import dev.store.api.Limits;
import dev.store.api.v1.CheckImportResponse;
import dev.store.api.v1.ImportBatch;
import dev.store.api.v1.ImportLimit;
import dev.store.api.v1.ImportedZnode;
import dev.store.api.v1.ListZnodesRequest;
import dev.store.api.v1.ListZnodesResponse;
import dev.store.api.v1.ZnodeAclEntry;
import dev.store.api.v1.ZnodeAclHolder;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.imports.ImportEquivalent;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.keyspace.znode.Znode;
import dev.store.raft.keyspace.znode.ZnodeAcls;
import dev.store.raft.keyspace.znode.ZnodeImporter;
import dev.store.raft.keyspace.znode.ZnodeKeys;
import dev.store.raft.keyspace.znode.ZnodePaths;
import dev.store.raft.keyspace.znode.ZnodePermissions;
import dev.store.raft.v1.ImportCommand;
import dev.store.raft.v1.ImportedAcl;
import dev.store.raft.v1.ZnodeAcl;
import dev.store.raft.v1.ZnodeOp;
import dev.store.raft.v1.ZnodeRecord;
import dev.store.raft.v1.ZnodeTxn;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.keys.imports.ImportableZnodes;
import dev.store.server.keys.imports.ZnodeImports;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Prepares, measures and lists the znodes of imports. */
final class TreeImports implements ZnodeImports {
    /** The largest value of a children record. */
    private static final int COUNTS_BYTES = 22;

    private final ServerContext context;
    private final ZnodeTree tree;
    private final ServicePaths services;

    TreeImports(ServerContext context, ZnodeTree tree, ServicePaths services) {
        this.context = context;
        this.tree = tree;
        this.services = services;
    }

    @Override
    public String namespace() {
        return context.settings().get(ZooKeeperSettings.class).namespace();
    }

    @Override
    public ImportCommand prepare(Caller caller, ImportBatch batch) {
        ImportCommand.Builder command = ImportCommand.newBuilder();
        ImportBatch.Builder stripped = batch.toBuilder().clearZnodes();
        for (ImportedZnode node : batch.getZnodesList()) {
            ImportedZnode.Builder change = node.toBuilder().clearAcl().clearHolders();
            // Limits must see the replacement of a missing node as a creation, and must not credit its deletion.
            if ((node.getMayHaveExpired() || !node.hasExpected()) && find(node.getZnode()) == null) {
                if (node.getDelete()) {
                    continue;
                }
                change.clearExpected();
            }
            command.addAcls(ImportedAcl.newBuilder().addAllEntries(storedAcl(node)));
            stripped.addZnodes(change);
        }
        ImportCommand prepared = command.setBatch(stripped).build();
        services.check(
                ImportEquivalent.multi(prepared),
                new ZnodePermissions(context.authorizer().permissions(caller), caller.namespace()));
        return prepared;
    }

    private static List<ZnodeAcl> storedAcl(ImportedZnode node) {
        if (node.getAclCount() == 0) {
            return List.of();
        }
        ZnodeOp.Builder op =
                ZnodeOp.newBuilder().setType(ZnodeOp.Type.TYPE_SET_ACL).setZnode(node.getZnode());
        for (ZnodeAclEntry entry : node.getAclList()) {
            op.addAclBuilder()
                    .setPermissions(entry.getPermissions())
                    .getIdentityBuilder()
                    .setScheme(entry.getScheme())
                    .setText(entry.getId());
        }
        ZnodeOp resolved = AclRequests.resolve(ZnodeTxn.newBuilder().addOps(op).build(), List.of())
                .getOps(0);
        if (resolved.getError() != 0) {
            throw Requests.invalid("acl of " + node.getZnode() + ": invalid (expected: one that setACL accepts)");
        }
        Requests.between("number of holders", node.getHoldersCount(), 0, node.getAclCount());
        return resolved.getAclList().stream()
                .map(entry -> withHolder(entry, node))
                .toList();
    }

    private static ZnodeAcl withHolder(ZnodeAcl entry, ImportedZnode node) {
        for (ZnodeAclHolder holder : node.getHoldersList()) {
            // An empty principal would match every identity that is not a token.
            if (!holder.getPrincipal().isEmpty()
                    && holder.getEntry().equals(ImportableZnodes.aclEntry(entry).build())) {
                ZnodeAcl.Builder held = entry.toBuilder();
                held.getIdentityBuilder()
                        .getHolderBuilder()
                        .setPrincipal(holder.getPrincipal())
                        .addAllRoles(holder.getRolesList());
                return held.build();
            }
        }
        return entry;
    }

    @Override
    public CheckImportResponse.Builder check(Caller caller, ImportCommand command) {
        ImportBatch batch = command.getBatch();
        String root = batch.getScope().getZnode();
        Znode parent = find(ZnodePaths.parent(root));
        if (parent == null || parent.owner() != 0) {
            throw Requests.invalid(
                    "the parent " + ZnodePaths.parent(root) + " does not exist in Store; create it first");
        }
        ZnodePermissions roles = roles(caller);
        Growth growth = new Growth();
        for (int i = 0; i < batch.getZnodesCount(); i++) {
            ImportedZnode wanted = batch.getZnodes(i);
            ZnodeImporter.requireAcls(wanted, this::find, roles);
            Znode present = find(wanted.getZnode());
            if (present != null) {
                growth.add(-1, wanted.getZnode(), present);
            }
            if (!wanted.getDelete()) {
                ZnodeRecord value =
                        ZnodeImporter.record(wanted, command.getAcls(i).getEntriesList(), tree.zxid());
                growth.add(1, wanted.getZnode(), new Znode(value, 0, wanted.getSequence(), 0, 0));
            }
        }
        if (batch.getZnodesList().stream()
                .anyMatch(node ->
                        node.getZnode().equals(root) && node.getExpected().getMzxid() == 0)) {
            growth.addBookkeeping(command);
        }
        return CheckImportResponse.newBuilder()
                .setExemptFromAcls(roles.isSuperUser(root))
                .addAllLimits(context.quotas().limits(caller.namespace(), growth.records, growth.bytes, 0))
                .addLimits(ImportLimit.newBuilder()
                        .setName("bytes of memory for znodes")
                        .setNeeded(growth.memory)
                        .setFree(tree.memory().freeBytes()));
    }

    /** The records, stored bytes and memory that a batch adds. */
    private static final class Growth {
        long records;
        long bytes;
        long memory;

        void add(long sign, String path, Znode node) {
            int keyBytes = ZnodeKeys.node(path).size();
            boolean isParent = node.created() != 0;
            records += sign * (isParent ? 2 : 1);
            bytes += sign * (keyBytes + node.value().getSerializedSize() + (isParent ? keyBytes + COUNTS_BYTES : 0));
            memory += sign * ZnodeMemory.bytes(path, node.value());
        }

        /** A new subtree may add the children record of its parent, and the record that lists the operations of a batch. */
        void addBookkeeping(ImportCommand command) {
            records += 2;
            for (ZnodeOp op : ImportEquivalent.multi(command).getOpsList()) {
                bytes += op.getSerializedSize() - op.getData().size();
            }
        }
    }

    private @Nullable Znode find(String path) {
        return tree.read(nodes -> Optional.ofNullable(nodes.find(path))).orElse(null);
    }

    /** ACLs apply in every access mode, so only the caller's roles can exempt it. */
    private ZnodePermissions roles(Caller caller) {
        Authorizer authorizer = context.authorizer();
        return new ZnodePermissions(
                authorizer.isValid(caller)
                        ? authorizer.table().permissions(caller)
                        : authorizer.table().permissions("", List.of()),
                caller.namespace());
    }

    /** Reads the records, because they are sorted and the tree in memory is not. */
    @Override
    public ListZnodesResponse.Builder list(Caller caller, ListZnodesRequest request, KeyspaceView view) {
        String root = request.getZnode();
        String below = ZnodePaths.below(root);
        String start = request.getStart().isEmpty() ? below : request.getStart();
        if (!start.startsWith(below) || (!start.equals(below) && !ZnodePaths.isValid(start))) {
            throw Requests.invalid("start: invalid (expected: the next_start of the previous page)");
        }
        Page page = new Page(view, Scope.records(caller.namespace()), roles(caller));
        if (request.getStart().isEmpty()) {
            Znode builtIn = Znode.BUILT_IN.get(root);
            page.add(
                    root,
                    view.get(page.scope.key(ZnodeKeys.node(root)), 0)
                            .map(stored -> Znode.of(stored, builtIn))
                            .orElse(builtIn));
        }
        KeyRange rest = new KeyRange(
                page.scope.key(ZnodeKeys.node(start)),
                ZnodeKeys.subtree(page.scope, root).end());
        try (KeyspaceView.KeyCursor cursor = view.scan(rest, 0)) {
            for (int read = 0; cursor.next(); read++) {
                String path = ZnodeKeys.path(ScopedKey.key(cursor.scopedKey()));
                if (path.equals(root) || ZnodePaths.isWithin(path, ZnodePaths.SYSTEM)) {
                    continue;
                }
                if (read >= Limits.PAGE_ENTRIES || page.bytes >= Limits.DEFAULT_PAGE_BYTES) {
                    return page.response.setNextStart(path);
                }
                page.add(path, Znode.of(cursor.keyRecord(), null));
            }
        }
        return page.response;
    }

    /** One response of a listing. */
    private static final class Page {
        final ListZnodesResponse.Builder response = ListZnodesResponse.newBuilder();
        final KeyspaceView view;
        final Scope scope;
        final ZnodePermissions roles;
        long bytes;

        Page(KeyspaceView view, Scope scope, ZnodePermissions roles) {
            this.view = view;
            this.scope = scope;
            this.roles = roles;
        }

        void add(String path, @Nullable Znode node) {
            if (node == null || node.owner() != 0) {
                return;
            }
            boolean hasDigest = node.value().getAclList().stream()
                    .anyMatch(entry -> entry.getIdentity().getScheme().equals(AclRequests.DIGEST));
            ZnodeImporter.requireAcl(path, node, ZnodeAcls.READ | (hasDigest ? ZnodeAcls.ADMIN : 0), roles);
            ImportedZnode message = ImportableZnodes.of(
                    path,
                    view.get(scope.key(ZnodeKeys.children(path)), 0)
                            .map(node::withChildren)
                            .orElse(node));
            response.addNodes(message);
            bytes += message.getSerializedSize();
        }
    }
}
