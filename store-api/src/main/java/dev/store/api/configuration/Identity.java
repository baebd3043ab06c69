package dev.store.api.configuration;

import dev.store.api.v1.ConfigInstance;

/**
 * The identity of an application instance, which determines the version that it gets during a canary release.
 * Immutable; each method returns a new one.
 */
public final class Identity {
    private final ConfigInstance instance;

    Identity(ConfigInstance instance) {
        this.instance = instance;
    }

    /** Creates an identity with an id of at most 128 characters. An empty id does not appear in the rollout status. */
    public static Identity of(String id) {
        return new Identity(ConfigInstance.newBuilder().setId(id).build());
    }

    /** Adds a label. */
    public Identity label(String name, String value) {
        return new Identity(instance.toBuilder().putLabels(name, value).build());
    }

    /** Sets the instance's IP address, if it differs from the connection's source address. */
    public Identity address(String address) {
        return new Identity(instance.toBuilder().setAddress(address).build());
    }

    ConfigInstance toProto() {
        return instance;
    }
}
