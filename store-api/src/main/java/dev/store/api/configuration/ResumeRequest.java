package dev.store.api.configuration;

import dev.store.api.Limits;
import dev.store.api.v1.ConfigKnown;
import dev.store.api.v1.ConfigSubscription;
import java.util.Map;

/** The first request of each stream of a {@link ConfigSubscriber}. */
final class ResumeRequest {
    /** Allowance for the envelope of the subscription request. */
    private static final int HEAD_BYTES = 64;

    private ResumeRequest() {}

    /**
     * Builds the request that resumes after the known versions. If those exceed the request limits, it requests the
     * full state instead, and the listener gets only the differences. The versions then move to {@code unconfirmed}.
     */
    static ConfigSubscription build(
            ConfigSubscription subscription,
            Map<ConfigName, ConfigVersion> delivered,
            Map<ConfigName, ConfigVersion> unconfirmed) {
        ConfigSubscription resumed = resumed(subscription, delivered);
        if (!fits(resumed)) {
            // Deleted entries can be dropped, because an entry that is recreated is delivered anyway.
            delivered.values().removeIf(ConfigVersion::deleted);
            resumed = resumed(subscription, delivered);
        }
        if (!fits(resumed)) {
            unconfirmed.putAll(delivered);
            delivered.clear();
            resumed = resumed(subscription, delivered);
        }
        return resumed;
    }

    private static ConfigSubscription resumed(
            ConfigSubscription subscription, Map<ConfigName, ConfigVersion> delivered) {
        ConfigSubscription.Builder start = subscription.toBuilder().setAcceptGzip(true);
        delivered.forEach((name, version) -> start.addKnown(ConfigKnown.newBuilder()
                .setKey(name.toKey())
                .setVersion(version.number())
                .setResolution(version.resolution())));
        return start.build();
    }

    private static boolean fits(ConfigSubscription resumed) {
        return resumed.getKnownCount() <= Limits.CONFIG_SUBSCRIPTION_KNOWN
                && resumed.getSerializedSize() <= Limits.REQUEST_BYTES - HEAD_BYTES;
    }
}
