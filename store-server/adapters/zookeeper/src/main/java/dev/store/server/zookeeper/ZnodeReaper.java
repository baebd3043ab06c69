package dev.store.server.zookeeper;

import dev.store.raft.Caller;
import dev.store.raft.v1.ZnodeCommand;
import dev.store.raft.v1.ZnodeOp;
import dev.store.raft.v1.ZnodeWrites;
import dev.store.server.kernel.records.TrustedClock;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The leader's job that deletes empty containers and expired TTL nodes. Apply checks each node again, because it may have
 * changed meanwhile. A lease would not do, because it would also delete a node that has children.
 */
final class ZnodeReaper {
    private static final Caller JOB = Caller.job("znode-reaper");

    /** Even with the longest paths, a command stays below the size of a request. */
    private static final int BATCH = 250;

    private final ZnodeTree tree;
    private final ZnodeStore store;
    private final TrustedClock clock;

    ZnodeReaper(ZnodeTree tree, ZnodeStore store, TrustedClock clock) {
        this.tree = tree;
        this.store = store;
        this.clock = clock;
    }

    CompletableFuture<?> sweep() {
        clock.observe();
        return delete(tree.read(nodes -> nodes.expired(clock)));
    }

    private CompletableFuture<Void> delete(List<String> paths) {
        if (paths.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        ZnodeWrites.Builder writes = ZnodeWrites.newBuilder();
        paths.stream()
                .limit(BATCH)
                .forEach(path -> writes.addTxnsBuilder()
                        .addOpsBuilder()
                        .setType(ZnodeOp.Type.TYPE_EXPIRE)
                        .setZnode(path));
        return store.commit(JOB, ZnodeCommand.newBuilder().setWrites(writes))
                .thenCompose(result -> delete(paths.subList(result.getTxnsCount(), paths.size())));
    }
}
