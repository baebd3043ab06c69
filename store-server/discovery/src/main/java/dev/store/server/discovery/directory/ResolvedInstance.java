package dev.store.server.discovery.directory;

import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;

/**
 * A service instance, as read from this member's in-memory view of the registry.
 *
 * @param registered the instance as it was registered, for an adapter that changes it and registers it again. Never
 *     return it to a client: its checks may hold secrets
 * @param state the instance as clients see it: without those secrets, and draining if its node drains
 */
public record ResolvedInstance(Instance registered, InstanceState state) {}
