package dev.store.server.core.traffic;

import dev.store.raft.Replica;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.server.core.records.FeatureLevelCheck;
import dev.store.server.core.records.Records;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the policies and gateways that older members cannot read, until a rolling upgrade is complete. Such a member would ignore
 * the whole entry, including its protection.
 */
public final class UpgradeCheck {
    private volatile @Nullable FeatureLevelCheck applications;
    private volatile @Nullable FeatureLevelCheck consent;

    /** Connects the check to the cluster, before the node serves requests. */
    public void open(Replica replica, Records records) {
        applications = new FeatureLevelCheck(replica, records, FeatureLevel.APPLICATIONS);
        consent = new FeatureLevelCheck(replica, records, FeatureLevel.PLANS);
    }

    /** Throws if some members cannot read a document. */
    public void require(PolicyDocument document) {
        document.newFeatures().forEach(feature -> require(applications, feature));
    }

    void requireConsent() {
        require(consent, "consent in traffic policies");
    }

    private static void require(@Nullable FeatureLevelCheck level, String feature) {
        FeatureLevelCheck check = Objects.requireNonNull(level);
        // An idle cluster reaches the level only through this probe, in time for the client's retry.
        var _ = check.isReached();
        check.require(feature);
    }
}
