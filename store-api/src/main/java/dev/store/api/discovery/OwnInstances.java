package dev.store.api.discovery;

import dev.store.api.client.Calls;
import dev.store.api.v1.InstanceRef;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The instances that this client has registered in one namespace: of each name the one registered last. Thread-safe. */
final class OwnInstances {
    private final String registration = UUID.randomUUID().toString();
    private final Map<InstanceRef, RegisteredInstance> byName = new HashMap<>();
    private final Map<InstanceRef, RegisteredInstance> unwanted = new HashMap<>();
    private final Turns<InstanceRef> turns = new Turns<>();
    private final Heart heart;

    OwnInstances(Calls calls) {
        this.heart = new Heart(calls);
    }

    /** Tells the instances of this client from equally named ones that others register. */
    String registration() {
        return registration;
    }

    Heart heart() {
        return heart;
    }

    /** Makes a call that registers or removes an instance when those made before of the same name have ended. */
    <T> CompletableFuture<T> inTurn(InstanceRef name, Supplier<CompletableFuture<T>> call) {
        return turns.take(name, call);
    }

    /** Takes in one that was registered; it goes on where the one of its name was. */
    void take(RegisteredInstance registered) {
        RegisteredInstance before;
        synchronized (this) {
            before = byName.put(registered.name(), registered);
            unwanted.remove(registered.name());
        }
        if (before != null) {
            registered.takeOver(before);
            heart.remove(before);
        }
        if (registered.ephemeral()) {
            heart.add(registered);
        }
    }

    /** The one of a name; null if this client has registered none, or has let go of it. */
    synchronized @Nullable RegisteredInstance find(InstanceRef name) {
        return byName.get(name);
    }

    boolean has(RegisteredInstance registered) {
        return find(registered.name()) == registered;
    }

    /** Takes note of one that is to be taken back, until its name is registered again. */
    synchronized void markUnwanted(RegisteredInstance registered) {
        unwanted.put(registered.name(), registered);
    }

    synchronized boolean isUnwanted(RegisteredInstance registered) {
        return unwanted.get(registered.name()) == registered;
    }

    synchronized void takenBack(RegisteredInstance registered) {
        unwanted.remove(registered.name(), registered);
    }

    /** Lets go of one, unless another has taken its place. */
    void remove(RegisteredInstance registered) {
        synchronized (this) {
            byName.remove(registered.name(), registered);
        }
        heart.remove(registered);
    }
}
