package dev.store.server.mesh.xds.stream;

import dev.store.api.v1.ReadOptions;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.records.Records;
import java.util.concurrent.CompletableFuture;

/** Reports the freshness of the in-memory views from which xDS resources are built. */
public record RecordFreshness(Records records) implements XdsContext.Freshness {

    @Override
    public long reached() {
        return records.reached();
    }

    /**
     * The views first catch up with this member's applied state. Otherwise a proxy that starts right after a publication could get
     * an empty first response, and report that it is ready without its listeners.
     *
     * <p>A client that has seen a later revision comes from a member that is further ahead, or from a cluster that no longer exists.
     * Waiting for its revision would lock it out in the second case. A linearizable read is right in both cases: afterwards the views
     * include every revision that this cluster has shown to any client.
     */
    @Override
    public CompletableFuture<Long> atLeast(long revision) {
        boolean reached = revision <= Math.max(0, records.reached());
        if (!reached) {
            return records.fresh(ReadOptions.getDefaultInstance());
        }
        return records.reads()
                .fresh(Reads.LOCAL)
                .thenCompose(applied -> records.fresh(
                        Reads.LOCAL.toBuilder().setAtLeastRevision(applied).build()));
    }
}
