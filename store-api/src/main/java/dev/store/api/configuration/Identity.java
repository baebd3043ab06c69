package dev.store.api.configuration;

import dev.store.api.client.Calls;
import dev.store.api.client.DefaultInstanceId;
import dev.store.api.v1.ConfigInstance;

/**
 * The identity of an application instance, which determines the version that it gets during a canary release.
 * Immutable; each method returns a new one.
 */
public final class Identity {
    private final ConfigInstance instance;
    private final boolean defaultId;

    private Identity(ConfigInstance instance, boolean defaultId) {
        this.instance = instance;
        this.defaultId = defaultId;
    }

    /** Creates an identity with this id. A subscriber with an empty id is an observer, and is not in the rollout status. */
    public static Identity of(String id) {
        return new Identity(ConfigInstance.newBuilder().setId(id).build(), false);
    }

    /**
     * Creates an identity with the default id. That is {@code $STORE_INSTANCE}, or else {@code SERVICE/NODE/ID} of the first
     * instance that the client registers. Without either, it is a name of this process.
     */
    public static Identity ofApplication() {
        return new Identity(ConfigInstance.getDefaultInstance(), true);
    }

    /** Adds a label. */
    public Identity label(String name, String value) {
        return new Identity(instance.toBuilder().putLabels(name, value).build(), defaultId);
    }

    /** Sets the instance's IP address, if it differs from the connection's source address. */
    public Identity address(String address) {
        return new Identity(instance.toBuilder().setAddress(address).build(), defaultId);
    }

    boolean hasDefaultId() {
        return defaultId;
    }

    ConfigInstance toProto(Calls calls) {
        return defaultId
                ? instance.toBuilder().setId(DefaultInstanceId.of(calls).get()).build()
                : instance;
    }
}
