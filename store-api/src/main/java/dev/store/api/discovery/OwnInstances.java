package dev.store.api.discovery;

import com.google.common.collect.MapMaker;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.client.Calls;
import dev.store.api.v1.InstanceRef;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The instances that this client has registered in one namespace, with the latest registration of each. Thread-safe.
 */
final class OwnInstances {
    /**
     * The client does not learn that another process has deregistered a persistent instance, so it remembers only the latest ones. An
     * older one stays registered, but its check reports are not resent.
     */
    static final int MAX_PERSISTENT = 10_000;

    private final Calls calls;
    private final Shared shared;

    private record Key(String namespace, InstanceRef name) {}

    /** The state of all namespaces of a client. It holds nothing for a namespace without instances. */
    private static final class Shared {
        final String registration = UUID.randomUUID().toString();
        final KeyedSerializer<Key> serializer = new KeyedSerializer<>();

        /** By namespace. The client's timer refers to each sender that has instances. */
        final Map<String, HeartbeatSender> senders = new MapMaker().weakValues().makeMap();

        @GuardedBy("this")
        final Map<Key, RegisteredInstance> byName = new HashMap<>();

        /** The keys of {@link #byName} that are persistent, oldest first. */
        @GuardedBy("this")
        final SequencedSet<Key> persistent = new LinkedHashSet<>();

        @GuardedBy("this")
        final Map<Key, RegisteredInstance> unwanted = new HashMap<>();
    }

    OwnInstances(Calls calls) {
        this.calls = calls;
        this.shared = calls.shared(Shared.class, first -> new Shared());
    }

    private Key key(InstanceRef name) {
        return new Key(calls.namespace(), name);
    }

    /**
     * The registration id, which distinguishes this client's instances from those that others register under the same
     * name.
     */
    String registration() {
        return shared.registration;
    }

    HeartbeatSender heartbeats() {
        return shared.senders.computeIfAbsent(calls.namespace(), _ -> new HeartbeatSender(calls));
    }

    /** Runs a register or deregister call after the earlier calls for the same instance have finished. */
    <T> CompletableFuture<T> serialized(InstanceRef name, Supplier<CompletableFuture<T>> call) {
        return shared.serializer.submit(key(name), call);
    }

    /** Adds a registered instance. It inherits the check reports of an earlier registration under the same name. */
    void take(RegisteredInstance registered, long sentNanos) {
        RegisteredInstance before;
        Key key = key(registered.name());
        boolean ephemeral = registered.ephemeral();
        synchronized (shared) {
            before = shared.byName.put(key, registered);
            shared.unwanted.remove(key);
            shared.persistent.remove(key);
            if (!ephemeral && shared.persistent.add(key) && shared.persistent.size() > MAX_PERSISTENT) {
                shared.byName.remove(shared.persistent.removeFirst());
            }
        }
        if (before != null) {
            registered.inheritReports(before);
            heartbeats().remove(before);
        }
        if (ephemeral) {
            heartbeats().add(registered, sentNanos);
        }
    }

    /** The instance with this name; null if this client has not registered it, or no longer maintains it. */
    @Nullable
    RegisteredInstance find(InstanceRef name) {
        synchronized (shared) {
            return shared.byName.get(key(name));
        }
    }

    boolean has(RegisteredInstance registered) {
        return find(registered.name()) == registered;
    }

    /** Whether the client was closed while it maintained the instance. */
    boolean isAbandoned(RegisteredInstance registered) {
        return calls.closed() && has(registered);
    }

    /** Marks a registration for rollback, until its name is registered again. */
    void markUnwanted(RegisteredInstance registered) {
        synchronized (shared) {
            shared.unwanted.put(key(registered.name()), registered);
        }
    }

    boolean isUnwanted(RegisteredInstance registered) {
        synchronized (shared) {
            return shared.unwanted.get(key(registered.name())) == registered;
        }
    }

    void rolledBack(RegisteredInstance registered) {
        synchronized (shared) {
            shared.unwanted.remove(key(registered.name()), registered);
        }
    }

    /** Stops maintaining an instance, unless a newer registration has replaced it. */
    void remove(RegisteredInstance registered) {
        synchronized (shared) {
            if (shared.byName.remove(key(registered.name()), registered)) {
                shared.persistent.remove(key(registered.name()));
            }
        }
        heartbeats().remove(registered);
    }
}
