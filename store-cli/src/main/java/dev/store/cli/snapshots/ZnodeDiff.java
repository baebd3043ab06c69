package dev.store.cli.snapshots;

import dev.store.api.v1.ImportedZnode;
import dev.store.api.v1.ZnodeStatus;
import dev.store.api.v1.ZnodeType;
import dev.store.cli.snapshots.PlanListing.Action;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Computes the writes that return a subtree to its state in a backup. Clients of the live tree rely on versions and sequence counters,
 * so an existing node gets the old content as a new version. Neither side lists its ephemeral nodes.
 */
final class ZnodeDiff {

    /** The zxid that stands for the revision of the write. */
    private static final long THIS_WRITE = -1;

    /** Parents are created before their children, and deleted after them. */
    final List<ImportedZnode> writes = new ArrayList<>();

    final List<String> leftOut = new ArrayList<>();

    private final NavigableMap<String, ImportedZnode> present;
    private final NavigableMap<String, ImportedZnode> wanted;
    private final PlanListing listing;
    private final long revision;
    private final boolean oldAcls;
    private final long nowMs = System.currentTimeMillis();

    /**
     * @param revision the cluster's revision after {@code present} was read
     * @param oldAcls whether to restore the nodes whose ACL has changed
     */
    ZnodeDiff(
            NavigableMap<String, ImportedZnode> present,
            NavigableMap<String, ImportedZnode> wanted,
            long revision,
            PlanListing listing,
            boolean oldAcls) {
        this.present = present;
        this.wanted = wanted;
        this.revision = revision;
        this.listing = listing;
        this.oldAcls = oldAcls;
    }

    /** The path of the parent; empty for the root. */
    static String parent(String path) {
        return path.equals("/") ? "" : path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    /** Plans the nodes of the backup. The predicate asks the cluster whether a path has an ephemeral node. */
    void planSaved(Predicate<String> isEphemeral) {
        Set<String> lasting = new HashSet<>();
        wanted.descendingMap().forEach((path, node) -> {
            if (lasting.contains(path) || !expiresWithoutChildren(node)) {
                lasting.add(path);
                lasting.add(parent(path));
            }
        });
        Map<String, Integer> listed = new HashMap<>();
        present.keySet().forEach(path -> listed.merge(parent(path), 1, Integer::sum));
        Set<String> blocked = new HashSet<>();
        wanted.forEach((path, saved) -> {
            ImportedZnode live = present.get(path);
            if (live != null && !oldAcls && !live.getAclList().equals(saved.getAclList())) {
                // The old ACL could undo a revocation, and the new one could expose the old data.
                leftOut.add("znode " + path
                        + ": its ACL has changed; to undo that too, give --access-at the value of --at");
            } else if (live != null) {
                update(live, saved);
            } else if (blocked.contains(parent(path))) {
                blocked.add(path);
            } else if (mayHaveEphemeralChild(parent(path), listed) && isEphemeral.test(path)) {
                blocked.add(path);
                leftOut.add("znode " + path + " with its subtree: an ephemeral node has that path now");
            } else if (lasting.contains(path)) {
                create(saved);
            }
        });
    }

    private boolean mayHaveEphemeralChild(String path, Map<String, Integer> listedChildren) {
        ImportedZnode live = present.get(path);
        return live == null
                ? !wanted.containsKey(path)
                : live.getStat().getNumChildren() > listedChildren.getOrDefault(path, 0);
    }

    /** Such a node, for example the container of a lock, would be deleted again at once. */
    private boolean expiresWithoutChildren(ImportedZnode node) {
        return node.getType() == ZnodeType.ZNODE_TYPE_TTL
                ? nowMs - node.getStat().getMtimeMs() > node.getTtlMs()
                : node.getType() == ZnodeType.ZNODE_TYPE_CONTAINER && node.getSequence() != 0;
    }

    /** The node keeps its place in the order of creation. Its mzxid is new, so that reconnecting watchers and caches notice it. */
    private void create(ImportedZnode saved) {
        long czxid = saved.getStat().getCzxid() <= revision ? saved.getStat().getCzxid() : THIS_WRITE;
        ZnodeStatus.Builder stat = saved.getStat().toBuilder()
                .setCzxid(czxid)
                .setMzxid(THIS_WRITE)
                .setPzxid(saved.getSequence() == 0 ? czxid : THIS_WRITE);
        writes.add(saved.toBuilder().setStat(stat).build());
        listing.add(Action.CREATE, "znode", saved.getZnode(), List.of());
    }

    private void update(ImportedZnode live, ImportedZnode saved) {
        // Counters wrap around.
        boolean counterIsBehind = saved.getSequence() - live.getSequence() > 0;
        ImportedZnode.Builder next =
                saved.toBuilder().setStat(live.getStat()).setSequence((counterIsBehind ? saved : live).getSequence());
        if (next.build().equals(live)) {
            listing.addUnchanged();
            return;
        }
        listing.add(Action.UPDATE, "znode", saved.getZnode(), PlanListing.differingFields(live, next.build()));
        ZnodeStatus.Builder stat = next.getStatBuilder();
        if (live.hasData() != saved.hasData()
                || !live.getData().equals(saved.getData())
                || live.getTtlMs() != saved.getTtlMs()) {
            stat.setVersion(above(stat.getVersion(), saved.getStat().getVersion()))
                    .setMzxid(THIS_WRITE)
                    .setMtimeMs(Math.max(nowMs, stat.getMtimeMs()));
        }
        if (!live.getAclList().equals(saved.getAclList())) {
            stat.setAversion(above(stat.getAversion(), saved.getStat().getAversion()));
        }
        writes.add(next.setExpected(live.getStat()).build());
    }

    private static int above(int live, int saved) {
        return (saved - live > 0 ? saved : live) + 1;
    }

    /** Plans the nodes that only the cluster has. A node with an ephemeral descendant stays. */
    void planNewer(boolean prune) {
        Map<String, Integer> deletedChildren = new HashMap<>();
        present.descendingMap().forEach((path, live) -> {
            if (wanted.containsKey(path) || path.equals("/")) {
                return;
            }
            if (prune && live.getStat().getNumChildren() <= deletedChildren.getOrDefault(path, 0)) {
                deletedChildren.merge(parent(path), 1, Integer::sum);
                writes.add(ImportedZnode.newBuilder()
                        .setZnode(path)
                        .setDelete(true)
                        .setExpected(live.getStat())
                        .setMayHaveExpired(true)
                        .build());
                listing.add(Action.DELETE, "znode", path, List.of());
            } else {
                listing.addKept();
            }
        });
    }
}
