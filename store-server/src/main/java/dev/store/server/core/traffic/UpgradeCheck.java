package dev.store.server.core.traffic;

import dev.store.raft.Replica;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.server.core.records.FeatureLevelCheck;
import dev.store.server.core.records.Records;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the policies and gateways that members below {@link FeatureLevel#APPLICATIONS} cannot read, until a rolling upgrade is complete.
 * Such a member would ignore the whole entry, including its protection.
 */
public final class UpgradeCheck {
    private volatile @Nullable FeatureLevelCheck level;

    /** Connects the check to the cluster, before the node serves requests. */
    public void open(Replica replica, Records records) {
        level = new FeatureLevelCheck(replica, records, FeatureLevel.APPLICATIONS);
    }

    /** Throws if some members cannot read a document. */
    public void require(PolicyDocument document) {
        for (String feature : document.newFeatures()) {
            FeatureLevelCheck check = Objects.requireNonNull(level);
            // An idle cluster reaches the level only through this probe, in time for the client's retry.
            var unused = check.isReached();
            check.require(feature);
        }
    }
}
