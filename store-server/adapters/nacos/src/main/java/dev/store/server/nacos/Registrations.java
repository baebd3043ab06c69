package dev.store.server.nacos;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.kernel.admission.WorkClass;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The ephemeral instances of one connection. It has one registration for each service, which a later one replaces. The connection's id
 * is their registration id, so that an old connection cannot remove what a new one has registered. Only the event loop uses it.
 */
final class Registrations {
    static final int MAX_BATCH = 1_000;

    private static final int MAX_INSTANCES = 10_000;
    private static final int INSTANCE_BYTES = 1_500;

    private final Shared shared;
    private final Connection connection;
    private final Map<ServiceId.Key, Slot> slots = new HashMap<>(2);
    private int count;

    /** A registered instance, with the client and the permission that keep it alive. */
    record Held(
            Registrations owner,
            ServiceId service,
            Instance instance,
            RpcSender sender,
            Permit permit,
            Runnable release) {
        InstanceRef ref() {
            return Instances.ref(instance).toBuilder()
                    .setRegistration(owner.connection.id())
                    .build();
        }
    }

    /** The registration of one service. Its writes run one after the other. */
    private static final class Slot {
        final Map<InstanceKey, Held> instances = new HashMap<>(2);
        CompletableFuture<?> last = CompletableFuture.completedFuture(null);
    }

    Registrations(Shared shared, Connection connection) {
        this.shared = shared;
        this.connection = connection;
    }

    /** Makes these the connection's instances of a service. It adds before it removes, so that subscribers never see an empty list. */
    CompletableFuture<?> replace(RpcSender sender, ServiceId service, List<Fields> forms) {
        Map<InstanceKey, Instance> wanted = numbered(service, forms);
        return enqueue(
                service,
                slot -> sender.require(service.toWrite())
                        .thenComposeAsync(
                                permit -> Backend.all(wanted.values().stream()
                                        .map(instance ->
                                                Backend.start(() -> add(slot, sender, service, permit, instance)))
                                        .toList()),
                                connection.loop())
                        .thenComposeAsync(
                                _ -> Backend.all(
                                        Set.copyOf(Sets.difference(slot.instances.keySet(), wanted.keySet())).stream()
                                                .map(key -> shared.registry()
                                                        .deregister(
                                                                sender,
                                                                service,
                                                                forget(slot, key)
                                                                        .ref()))
                                                .toList()),
                                connection.loop()));
    }

    /** A batch may have one address twice. */
    private Map<InstanceKey, Instance> numbered(ServiceId service, List<Fields> forms) {
        Map<InstanceKey, Instance> wanted = new HashMap<>();
        Multiset<InstanceKey> seen = HashMultiset.create();
        for (Fields form : forms) {
            Instance instance = Registry.ofConnection(new InstanceForm(service, form), connection.clientVersion());
            int earlier = seen.add(InstanceKey.of(instance), 1);
            Instance named = earlier == 0
                    ? instance
                    : instance.toBuilder()
                            .setId(instance.getId() + "#" + (earlier + 1))
                            .build();
            wanted.put(InstanceKey.of(named), named);
        }
        return wanted;
    }

    private CompletableFuture<Held> add(
            Slot slot, RpcSender sender, ServiceId service, Permit permit, Instance instance) {
        connection.requireOpen();
        if (count >= MAX_INSTANCES) {
            throw ConfigRequests.tooLarge("instances of this connection", "more than " + MAX_INSTANCES, MAX_INSTANCES);
        }
        int bytes = INSTANCE_BYTES + 150 * instance.getMetadataCount() + instance.getSerializedSize();
        Held held = new Held(
                this, service, instance, sender, permit, shared.backend().reserve(bytes));
        count++;
        return shared.registry()
                .register(sender, service, instance, connection.id())
                .whenCompleteAsync(
                        (_, failure) -> {
                            Held dropped = failure == null ? slot.instances.put(InstanceKey.of(instance), held) : held;
                            if (dropped != null) {
                                release(dropped);
                            }
                        },
                        connection.loop())
                .thenApply(_ -> held);
    }

    private Held forget(Slot slot, InstanceKey key) {
        Held held = Objects.requireNonNull(slot.instances.remove(key));
        release(held);
        return held;
    }

    private void release(Held held) {
        held.release().run();
        count--;
    }

    private CompletableFuture<?> enqueue(ServiceId service, Function<Slot, CompletableFuture<?>> write) {
        Slot slot = slots.computeIfAbsent(service.key(), _ -> new Slot());
        CompletableFuture<?> done = slot.last.handle((_, _) -> slot).thenComposeAsync(write::apply, connection.loop());
        slot.last = done;
        return done.whenCompleteAsync(
                (_, _) -> {
                    if (slot.last.isDone() && slot.instances.isEmpty()) {
                        slots.remove(service.key(), slot);
                    }
                },
                connection.loop());
    }

    /** Registers an instance again that Store has lost. Its client would not, because it does not know. */
    void restore(Held held) {
        Slot current = slots.get(held.service().key());
        if (current != null && connection.isOpen()) {
            var _ = enqueue(
                    held.service(),
                    slot -> held.equals(slot.instances.get(InstanceKey.of(held.instance())))
                            ? shared.registry()
                                    .register(held.sender(), held.service(), held.instance(), connection.id())
                            : CompletableFuture.completedFuture(null));
        }
    }

    Connection connection() {
        return connection;
    }

    Stream<Held> held() {
        return slots.values().stream().flatMap(slot -> slot.instances.values().stream());
    }

    /** @param deregister false to leave the instances to their leases, which gives the client time to register them elsewhere */
    void close(boolean deregister) {
        for (ServiceId.Key key : List.copyOf(slots.keySet())) {
            Slot slot = Objects.requireNonNull(slots.remove(key));
            var _ = slot.last.whenCompleteAsync((_, _) -> drop(slot, deregister), connection.loop());
        }
    }

    private void drop(Slot slot, boolean deregister) {
        for (InstanceKey key : List.copyOf(slot.instances.keySet())) {
            Held held = forget(slot, key);
            if (deregister) {
                // If this fails, the lease removes the instance.
                var _ = shared.registry()
                        .abandon(
                                held.sender().doing("disconnect", WorkClass.ADMINISTRATION),
                                held.service(),
                                held.ref());
            }
        }
    }
}
