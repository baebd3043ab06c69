package dev.store.api.discovery;

import dev.store.api.client.Calls;
import dev.store.api.v1.InstanceRef;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The instances that this client has registered in one namespace, with the latest registration of each. Thread-safe.
 */
final class OwnInstances {
    private final String registration = UUID.randomUUID().toString();
    private final Map<InstanceRef, RegisteredInstance> byName = new HashMap<>();
    private final Map<InstanceRef, RegisteredInstance> unwanted = new HashMap<>();
    private final KeyedSerializer<InstanceRef> serializer = new KeyedSerializer<>();
    private final HeartbeatSender heartbeats;

    OwnInstances(Calls calls) {
        this.heartbeats = new HeartbeatSender(calls);
    }

    /**
     * The registration id, which distinguishes this client's instances from those that others register under the same
     * name.
     */
    String registration() {
        return registration;
    }

    HeartbeatSender heartbeats() {
        return heartbeats;
    }

    /** Runs a register or deregister call after the earlier calls for the same instance have finished. */
    <T> CompletableFuture<T> serialized(InstanceRef name, Supplier<CompletableFuture<T>> call) {
        return serializer.submit(name, call);
    }

    /** Adds a registered instance. It inherits the check reports of an earlier registration under the same name. */
    void take(RegisteredInstance registered, long sentNanos) {
        RegisteredInstance before;
        synchronized (this) {
            before = byName.put(registered.name(), registered);
            unwanted.remove(registered.name());
        }
        if (before != null) {
            registered.inheritReports(before);
            heartbeats.remove(before);
        }
        if (registered.ephemeral()) {
            heartbeats.add(registered, sentNanos);
        }
    }

    /** The instance with this name; null if this client has not registered it, or no longer maintains it. */
    synchronized @Nullable RegisteredInstance find(InstanceRef name) {
        return byName.get(name);
    }

    boolean has(RegisteredInstance registered) {
        return find(registered.name()) == registered;
    }

    /** Marks a registration for rollback, until its name is registered again. */
    synchronized void markUnwanted(RegisteredInstance registered) {
        unwanted.put(registered.name(), registered);
    }

    synchronized boolean isUnwanted(RegisteredInstance registered) {
        return unwanted.get(registered.name()) == registered;
    }

    synchronized void rolledBack(RegisteredInstance registered) {
        unwanted.remove(registered.name(), registered);
    }

    /** Stops maintaining an instance, unless a newer registration has replaced it. */
    void remove(RegisteredInstance registered) {
        synchronized (this) {
            byName.remove(registered.name(), registered);
        }
        heartbeats.remove(registered);
    }
}
