package dev.store.raft.keyspace.imports;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ImportBatch;
import dev.store.api.v1.ImportScope;
import dev.store.api.v1.ImportedKey;
import dev.store.api.v1.ImportedLease;
import dev.store.api.v1.ImportedZnode;
import dev.store.api.v1.ZnodeStatus;
import dev.store.api.v1.ZnodeType;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.keyspace.znode.ZnodeImporter;
import dev.store.raft.keyspace.znode.ZnodePaths;
import dev.store.raft.lease.LeaseState;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Validates and authorizes imports. */
public final class ImportRequests {
    /** ZooKeeper keeps a TTL in 40 bits. */
    private static final long MAX_ZNODE_TTL_MS = (1L << 40) - 1;

    private ImportRequests() {}

    /** Fails unless the caller may import. The conditions reveal data, and {@code manage} alone does not allow writes. */
    public static void authorize(PermissionSet permissions, String namespace, ImportScope scope) {
        NameRange names = names(scope);
        permissions.require(RequiredPermission.manage(AccessKind.ACCESS_KIND_KEYS, namespace, names));
        permissions.require(RequiredPermission.write(AccessKind.ACCESS_KIND_KEYS, namespace, names));
        authorizeRead(permissions, namespace, scope);
    }

    public static void authorizeRead(PermissionSet permissions, String namespace, ImportScope scope) {
        permissions.require(RequiredPermission.read(AccessKind.ACCESS_KIND_KEYS, namespace, names(scope)));
    }

    /** A permission on the prefix of a znode's children also covers the znode. */
    private static NameRange names(ImportScope scope) {
        return NameRange.prefix(
                scope.hasZnode() ? ByteString.copyFromUtf8(ZnodePaths.below(scope.getZnode())) : scope.getPrefix());
    }

    public static void validate(ImportScope scope) {
        if (scope.hasZnode()) {
            requirePath(scope.getZnode(), ZnodePaths.ROOT);
        } else {
            require(scope.hasPrefix(), "scope: missing (expected: a prefix or a znode)");
            Requests.between("bytes of prefix", scope.getPrefix().size(), 0, Limits.KEY_BYTES);
        }
    }

    public static void validate(ImportBatch batch) {
        validate(batch.getScope());
        Requests.between("source_revision", batch.getSourceRevision(), 0, 2 * Limits.IMPORT_REVISION);
        boolean znodes = batch.getScope().hasZnode();
        Requests.between("number of znodes", batch.getZnodesCount(), 0, znodes ? Limits.IMPORT_ENTRIES : 0);
        Requests.between("number of keys", batch.getKeysCount(), 0, znodes ? 0 : Limits.IMPORT_ENTRIES);
        Requests.between("number of leases", batch.getLeasesCount(), 0, znodes ? 0 : Limits.IMPORT_ENTRIES);
        for (ImportedLease lease : batch.getLeasesList()) {
            Requests.leaseId(lease.getLeaseId());
            Requests.grant(lease.getTtlMs(), lease.getLeaseId());
            Requests.between("remaining_ms", lease.getRemainingMs(), 1, lease.getTtlMs());
        }
        Set<ByteString> names = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
        for (ImportedKey key : batch.getKeysList()) {
            validate(key, batch);
            names.add(key.getKey());
        }
        for (ImportedZnode node : batch.getZnodesList()) {
            validate(node, batch);
            names.add(node.getZnodeBytes());
        }
        require(
                names.size() == batch.getKeysCount() + batch.getZnodesCount(),
                "batch: names a key or znode twice (expected: each once)");
    }

    private static void validate(ImportedKey key, ImportBatch batch) {
        Requests.between("bytes of key", key.getKey().size(), 1, Limits.KEY_BYTES);
        require(
                key.getKey().startsWith(batch.getScope().getPrefix()),
                "key: outside the scope (expected: a key with its prefix)");
        if (!key.getDelete()) {
            Requests.between("mod_revision", key.getModRevision(), 1, batch.getSourceRevision());
            Requests.between("create_revision", key.getCreateRevision(), 1, key.getModRevision());
            Requests.between("version", key.getVersion(), 1, Limits.IMPORT_REVISION);
            Requests.nonNegative("lease_id", key.getLeaseId());
        }
    }

    private static void validate(ImportedZnode node, ImportBatch batch) {
        requirePath(node.getZnode(), batch.getScope().getZnode());
        require(
                !node.getZnode().equals(ZnodePaths.ROOT)
                        || (!node.getDelete() && node.getType() == ZnodeType.ZNODE_TYPE_PERSISTENT),
                "znode: the root can neither expire nor be deleted");
        if (node.getDelete()) {
            return;
        }
        boolean hasTtl = node.getType() == ZnodeType.ZNODE_TYPE_TTL;
        require(
                hasTtl
                        || node.getType() == ZnodeType.ZNODE_TYPE_PERSISTENT
                        || node.getType() == ZnodeType.ZNODE_TYPE_CONTAINER,
                "type: invalid (expected: persistent, container or TTL)");
        Requests.between("ttl_ms", node.getTtlMs(), hasTtl ? 1 : 0, hasTtl ? MAX_ZNODE_TTL_MS : 0);
        Requests.between("bytes of data", node.getData().size(), 0, Limits.ZOOKEEPER_REQUEST_BYTES);
        ZnodeStatus stat = node.getStat();
        for (long zxid : List.of(stat.getCzxid(), stat.getMzxid(), stat.getPzxid())) {
            Requests.between("zxid", zxid, ZnodeImporter.THIS_WRITE, batch.getSourceRevision());
        }
        Requests.nonNegative("ctime_ms", stat.getCtimeMs());
        Requests.nonNegative("mtime_ms", stat.getMtimeMs());
    }

    private static void requirePath(String path, String root) {
        if (!ZnodePaths.isValid(path)
                || !ZnodePaths.isWithin(path, root)
                || ZnodePaths.isWithin(path, ZnodePaths.SYSTEM)) {
            throw Requests.invalid("znode: " + Requests.printable(ByteString.copyFromUtf8(path))
                    + " (expected: a valid path within " + root + ", outside /zookeeper)");
        }
    }

    /** Fails if a cluster at a revision may not continue above that of a source. */
    public static void requireReachable(long sourceRevision, long current) {
        Requests.between("source_revision", sourceRevision, 0, Math.max(current, Limits.IMPORT_REVISION));
    }

    /** Fails unless an existing lease can be an earlier copy of an imported one. */
    public static void requireSameLease(ImportedLease lease, String namespace, LeaseState present) {
        if (!present.namespace().equals(namespace) || present.owner() != null || present.ttlMs() != lease.getTtlMs()) {
            throw leaseExists(lease.getLeaseId());
        }
    }

    public static StoreException leaseExists(long id) {
        return new StoreException(
                ErrorCode.LEASE_EXISTS,
                "lease_id: " + id + " is the id of another lease (expected: an unused one; revoke one of the two)");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw Requests.invalid(message);
        }
    }
}
