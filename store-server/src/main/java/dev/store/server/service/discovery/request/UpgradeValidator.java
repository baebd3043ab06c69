package dev.store.server.service.discovery.request;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Check;
import dev.store.api.v1.Instance;
import dev.store.server.core.records.FeatureLevelCheck;
import dev.store.server.core.records.Instances;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Rejects registrations that an older member would handle incorrectly, until a rolling upgrade is complete. Such a
 * member would not renew the TTL of a check, would probe without TLS or at the wrong port, and would list node records
 * as a service.
 */
public final class UpgradeValidator {
    private static final int OLD_WEIGHT_MAX = 10_000;

    private final FeatureLevelCheck level;

    public UpgradeValidator(FeatureLevelCheck level) {
        this.level = level;
    }

    public CompletableFuture<?> check(Instance instance) {
        String feature = newFeature(instance);
        if (feature == null) {
            return CompletableFuture.completedFuture(instance);
        }
        return level.isReached().thenAccept(reached -> {
            if (!reached) {
                throw new StoreException(
                        ErrorCode.NOT_READY,
                        "some members do not support " + feature + "; finish the upgrade (see \"store status\")");
            }
        });
    }

    /** Describes the first part of the instance that older members do not support; null if there is none. */
    static @Nullable String newFeature(Instance instance) {
        if (Instances.isNode(instance)) {
            return "checks, metadata and maintenance of nodes";
        }
        if (instance.getWeight() > OLD_WEIGHT_MAX) {
            return "a weight above " + OLD_WEIGHT_MAX;
        }
        for (Check check : instance.getChecksList()) {
            if (check.getReported().getTtlMs() > 0 || check.getDeregisterAfterMs() > 0) {
                return "ttl_ms and deregister_after_ms of a check";
            }
            if (check.hasTls() || check.getPortNumber() != 0 || check.hasAlias()) {
                return "tls, port_number and alias of a check";
            }
        }
        return null;
    }
}
