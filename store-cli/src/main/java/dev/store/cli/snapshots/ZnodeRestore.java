package dev.store.cli.snapshots;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.CheckImportRequest;
import dev.store.api.v1.GetZnodeRequest;
import dev.store.api.v1.GetZnodeResponse;
import dev.store.api.v1.ImportBatch;
import dev.store.api.v1.ImportRequest;
import dev.store.api.v1.ImportScope;
import dev.store.api.v1.ImportedZnode;
import dev.store.api.v1.ImportsGrpc;
import dev.store.api.v1.ListZnodesRequest;
import dev.store.api.v1.ListZnodesResponse;
import dev.store.api.v1.ZnodeStatus;
import dev.store.api.v1.ZnodeType;
import dev.store.api.v1.ZnodesGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.ExportedMessages;
import dev.store.cli.command.RestorePlan;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The plan that restores a subtree of znodes. It writes a {@link ZnodeDiff} as imports into the live tree. */
final class ZnodeRestore implements RestorePlan {

    /** ZooKeeper's permission bit for creating children. */
    private static final int CREATE = 4;

    private final BlockingClient client;
    private final String namespace;
    private final String root;
    private final NavigableMap<String, ImportedZnode> present = new TreeMap<>();
    private final NavigableMap<String, ImportedZnode> wanted = new TreeMap<>();
    private final PlanListing listing;
    private final ZnodeDiff diff;

    /** Fails unless the namespace holds the tree, and the caller may read the path. Returns the cluster's id. */
    static long probe(BlockingClient client, String namespace, String root) {
        GetZnodeResponse response = get(client, namespace, root);
        String own = namespace.isEmpty() ? "default" : namespace;
        if (!response.getTreeNamespace().equals(own)) {
            String tree = response.getTreeNamespace().isEmpty() ? "the one" : response.getTreeNamespace() + ", the one";
            throw new IllegalArgumentException("namespace: " + own + " (expected: " + tree + " that holds the znodes)");
        }
        return response.getHeader().getClusterId();
    }

    private static GetZnodeResponse get(BlockingClient client, String namespace, String path) {
        return client.unary(
                ZnodesGrpc.getGetMethod(),
                GetZnodeRequest.newBuilder()
                        .setNamespace(namespace)
                        .setPath(path)
                        .setLimit(1)
                        .build());
    }

    /** @param exported the directory with the files of the server's {@code NamespaceExport} */
    ZnodeRestore(CallCommand command, BlockingClient client, String root, Path exported, boolean prune, boolean oldAcls)
            throws IOException {
        this.client = client;
        this.namespace = command.namespace();
        this.root = root;
        this.listing = new PlanListing(command, "znodes");
        // An import writes to the tree whichever namespace it names.
        probe(client, namespace, root);
        ExportedMessages.read(exported.resolve("znodes"), ImportedZnode.parser())
                .forEach(node -> wanted.put(node.getZnode(), node));
        this.diff = new ZnodeDiff(present, wanted, readPresent(), listing, oldAcls);
        diff.planSaved(path -> get(client, namespace, path).getNode().getType() == ZnodeType.ZNODE_TYPE_EPHEMERAL);
        diff.planNewer(prune);
    }

    /** Returns the revision of the last page. */
    private long readPresent() {
        ListZnodesRequest.Builder request = ListZnodesRequest.newBuilder().setZnode(root);
        ListZnodesResponse page;
        long bytes = 0;
        do {
            page = client.unary(ImportsGrpc.getListZnodesMethod(), request.build());
            bytes += page.getSerializedSize();
            ExportedMessages.requireFits("the znodes in the cluster", bytes);
            page.getNodesList().forEach(node -> present.put(node.getZnode(), node));
            request.setStart(page.getNextStart());
        } while (!page.getNextStart().isEmpty());
        return page.getHeader().getRevision();
    }

    private List<ImportBatch> batches() {
        List<ImportBatch> batches = new ArrayList<>();
        ImportBatch.Builder batch = ImportBatch.newBuilder()
                .setScope(ImportScope.newBuilder().setZnode(root))
                .setLive(true);
        long sent = 0;
        long loaded = 0;
        for (ImportedZnode node : diff.writes) {
            // The server also reads the node that is replaced, and the parent.
            long loads = storedBytes(node.getZnode()) + storedBytes(ZnodeDiff.parent(node.getZnode()));
            boolean full = batch.getZnodesCount() == Limits.IMPORT_ENTRIES
                    || sent + node.getSerializedSize() > Limits.VALUE_BYTES / 2
                    || loaded + loads > Limits.ZNODE_MULTI_BYTES / 2;
            if (full && batch.getZnodesCount() > 0) {
                batches.add(batch.build());
                batch.clearZnodes();
                sent = 0;
                loaded = 0;
            }
            ZnodeStatus stat = node.getStat();
            long newest = Math.max(stat.getCzxid(), Math.max(stat.getMzxid(), stat.getPzxid()));
            batch.addZnodes(node).setSourceRevision(Math.max(batch.getSourceRevision(), newest));
            sent += node.getSerializedSize();
            loaded += loads;
        }
        batches.add(batch.build());
        return batches;
    }

    private long storedBytes(String path) {
        ImportedZnode none = ImportedZnode.getDefaultInstance();
        return Math.max(
                present.getOrDefault(path, none).getSerializedSize(),
                wanted.getOrDefault(path, none).getSerializedSize());
    }

    @Override
    public void check() {
        boolean exempt = true;
        for (ImportBatch batch : batches()) {
            CheckImportRequest request = CheckImportRequest.newBuilder()
                    .setNamespace(namespace)
                    .setBatch(batch)
                    .build();
            exempt &= client.unary(ImportsGrpc.getCheckMethod(), request).getExemptFromAcls();
        }
        // The server has checked the present ACLs, but a restored ACL applies to the children that follow it.
        for (ImportedZnode node : diff.writes) {
            ImportedZnode parent = wanted.get(ZnodeDiff.parent(node.getZnode()));
            if (!exempt && !node.hasExpected() && parent != null && !letsAnyoneCreate(parent)) {
                throw new StoreException(
                        ErrorCode.PERMISSION_DENIED,
                        "the ACL of " + parent.getZnode() + " denies its restore (expected: a token with manage on "
                                + root + ", even if access control is off)");
            }
        }
    }

    private static boolean letsAnyoneCreate(ImportedZnode node) {
        return node.getAclCount() == 0
                || node.getAclList().stream()
                        .anyMatch(entry -> entry.getScheme().equals("world") && (entry.getPermissions() & CREATE) != 0);
    }

    @Override
    public boolean hasSource() {
        return !wanted.isEmpty();
    }

    @Override
    public boolean isEmpty() {
        return diff.writes.isEmpty();
    }

    @Override
    public List<String> leftOut() {
        return diff.leftOut;
    }

    @Override
    public void show(Json document) throws IOException {
        listing.show(document);
    }

    @Override
    public void write(Json document) throws IOException {
        RestoreWriter writer = new RestoreWriter(client, "Znodes");
        for (ImportBatch batch : batches()) {
            writer.send(
                    ImportsGrpc.getWriteMethod(),
                    id -> ImportRequest.newBuilder()
                            .setNamespace(namespace)
                            .setOperation(id)
                            .setBatch(batch)
                            .build());
            writer.count(batch.getZnodesCount());
        }
        listing.showWritten(document, writer.written());
    }
}
