package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ImportBatch;
import dev.store.api.v1.ImportScope;
import dev.store.api.v1.ImportedZnode;
import dev.store.api.v1.ImportsGrpc;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.ListZnodesRequest;
import dev.store.api.v1.ListZnodesResponse;
import dev.store.api.v1.TxnRequest;
import dev.store.api.v1.ZnodeStatus;
import dev.store.api.v1.ZnodeType;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Input;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/** A subtree of Store's znodes. */
final class ZnodeTarget implements Target {
    private static final ByteString ROOT = Input.bytes("/");

    private final BlockingClient client;
    private final String root;

    ZnodeTarget(BlockingClient client, String root) {
        this.client = client;
        this.root = root;
    }

    /** Fails unless the port that the applications will use belongs to the cluster that gets the data. */
    static void requirePortOf(BlockingClient client, Server port) {
        try (ZooKeeperConnection connection = new ZooKeeperConnection(port)) {
            if (!connection.isStore()) {
                throw new IllegalArgumentException("--target: " + port.address()
                        + " is not Store's ZooKeeper port (expected: the address of a member's zookeeper.listen)");
            }
            // A new session is a write, so its zxid lies between these two revisions.
            long before = revision(client);
            long zxid = connection.sync("/zookeeper/config");
            if (zxid <= before || zxid > revision(client)) {
                throw new IllegalArgumentException("--target: " + port.address() + " belongs to another cluster than "
                        + client.endpoint() + " (expected: the same; pass its --endpoints)");
            }
        }
    }

    private static long revision(BlockingClient client) {
        return client.unary(KVGrpc.getTxnMethod(), TxnRequest.getDefaultInstance())
                .getHeader()
                .getRevision();
    }

    @Override
    public ImportScope scope() {
        return ImportScope.newBuilder().setZnode(root).build();
    }

    @Override
    public long scan(Consumer<Entry> entries) {
        ListZnodesRequest.Builder request = ListZnodesRequest.newBuilder().setZnode(root);
        long revision = Long.MAX_VALUE;
        do {
            ListZnodesResponse page =
                    Importer.explained(() -> client.unary(ImportsGrpc.getListZnodesMethod(), request.build()));
            revision = Math.min(revision, page.getHeader().getRevision());
            page.getNodesList().forEach(node -> entries.accept(entry(node)));
            request.setStart(page.getNextStart());
        } while (!request.getStart().isEmpty());
        return revision;
    }

    private static Entry entry(ImportedZnode node) {
        ZnodeStatus stat = node.getStat();
        List<ACL> acl = node.getAclList().stream()
                .map(grant -> new ACL(grant.getPermissions(), new Id(grant.getScheme(), grant.getId())))
                .toList();
        EntryMetadata.Znode more = new EntryMetadata.Znode(
                stat.getCtimeMs(), stat.getMtimeMs(), stat.getAversion(), node.getSequence(), stat.getPzxid());
        return new Entry(
                node.getZnodeBytes(),
                node.hasData() ? node.getData() : null,
                ZnodeAcls.encode(acl),
                new EntryMetadata(stat.getCzxid(), stat.getMzxid(), stat.getVersion(), more),
                node.getType() == ZnodeType.ZNODE_TYPE_PERSISTENT ? null : Expiry.ofZnode(node.getTtlMs()));
    }

    @Override
    public boolean isBuiltIn(Entry entry) {
        return entry.key().equals(ROOT) && ByteString.EMPTY.equals(entry.value());
    }

    @Override
    public boolean isProtected(Entry entry) {
        return ZnodeAcls.isProtected(
                entry.attributes(), entry.metadata().znode().sequence() != 0);
    }

    @Override
    public void encode(Target.Change change, ImportBatch.Builder batch) {
        Fingerprint before = change.before();
        Entry after = change.after();
        ImportedZnode.Builder node = after == null ? ImportedZnode.newBuilder().setDelete(true) : encode(after);
        if (before != null) {
            node.getExpectedBuilder()
                    .setMzxid(before.metadata().modified())
                    .setAversion(before.metadata().znode().aversion());
        }
        batch.addZnodes(node.setZnodeBytes(change.key()).setMayHaveExpired(change.mayHaveExpired()));
    }

    private static ImportedZnode.Builder encode(Entry entry) {
        EntryMetadata metadata = entry.metadata();
        ImportedZnode.Builder node = ImportedZnode.newBuilder()
                .setType(ZnodeType.ZNODE_TYPE_PERSISTENT)
                .setSequence(metadata.znode().sequence());
        node.getStatBuilder()
                .setCzxid(metadata.created())
                .setMzxid(metadata.modified())
                .setPzxid(metadata.znode().pzxid())
                .setCtimeMs(metadata.znode().ctime())
                .setMtimeMs(metadata.znode().mtime())
                .setVersion((int) metadata.version())
                .setAversion(metadata.znode().aversion());
        Optional.ofNullable(entry.value()).ifPresent(node::setData);
        for (ACL grant : ZnodeAcls.decode(entry.attributes())) {
            node.addAclBuilder()
                    .setPermissions(grant.getPerms())
                    .setScheme(grant.getId().getScheme())
                    .setId(grant.getId().getId());
        }
        Expiry expiry = entry.expiry();
        if (expiry != null) {
            node.setTtlMs(expiry.ttlMillis())
                    .setType(expiry.ttlMillis() == 0 ? ZnodeType.ZNODE_TYPE_CONTAINER : ZnodeType.ZNODE_TYPE_TTL);
        }
        return node;
    }
}
