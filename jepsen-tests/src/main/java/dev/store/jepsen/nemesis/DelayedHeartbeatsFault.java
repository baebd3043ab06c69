package dev.store.jepsen.nemesis;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.Health;
import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceQuery;
import dev.store.harness.Await;
import dev.store.harness.HarnessException;
import dev.store.harness.IneffectiveFaultException;
import dev.store.harness.NamespaceNetwork;
import dev.store.harness.Node;
import dev.store.harness.StableEndpoints;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * A fault that keeps a follower from calling the leader for over two TTLs. The leader stays in office, so no election renews the
 * leases, and only the extension of its lease saves an instance whose client knows no other member. A dead instance is extended
 * too, because the leader cannot tell the two apart, but its extension must end with the fault.
 */
final class DelayedHeartbeatsFault {
    private static final String SERVICE = "delayed";
    private static final Duration TTL = Duration.ofSeconds(15);
    /** The follower first delays heartbeats, and after a few seconds refuses them. The refusals alone outlast a TTL. */
    private static final Duration BLOCKED = Duration.ofSeconds(35);

    /** With the fault, still below {@code limits.lease-extension}, so that an extension that outlasts its cause is detected. */
    private static final Duration EXPIRY_TIMEOUT = Duration.ofMinutes(1);

    private DelayedHeartbeatsFault() {}

    static String delay(FaultContext context) {
        Node follower = context.anyFollower();
        try (StableEndpoints endpoint = new StableEndpoints(List.of(follower));
                StoreClient store =
                        endpoint.client().timeout(FaultContext.RECOVERY_TIMEOUT).build()) {
            RegisteredInstance healthy = register(store, "healthy");
            ServiceInstance before = find(store, "healthy").orElseThrow();
            register(store, "dead").letGo();

            long dropped = blockCalls(context, follower);

            Await.until(
                    EXPIRY_TIMEOUT,
                    "the expiry of a dead instance after the fault",
                    () -> find(store, "dead")
                            .filter(dead -> dead.health() == Health.PASSING)
                            .isEmpty());
            if (find(store, "healthy")
                    .filter(after -> after.since().equals(before.since()))
                    .isEmpty()) {
                throw new HarnessException(
                        "an instance expired while " + follower.name() + " could not forward its heartbeats");
            }
            healthy.deregister().join();
            return dropped + " packets from " + follower.name() + " dropped; only the dead instance expired";
        } catch (CompletionException e) {
            throw new HarnessException(follower.name() + " did not serve a request: " + e.getCause(), e);
        }
    }

    private static long blockCalls(FaultContext context, Node follower) {
        NamespaceNetwork network = PartitionFaults.network(context);
        Node leader = context.cluster().leader();
        long before = network.dropped(follower);
        try {
            context.times().during(() -> network.blockCalls(follower, leader));
            Await.sleep(BLOCKED);
            long dropped = network.dropped(follower) - before;
            if (dropped == 0) {
                throw new IneffectiveFaultException("0 packets dropped: the fault had no effect");
            }
            return dropped;
        } finally {
            network.heal();
        }
    }

    private static RegisteredInstance register(StoreClient store, String id) {
        return store.services()
                .register(Registration.of(SERVICE, "machine", id)
                        .address("10.0.0.1")
                        .ttl(TTL))
                .join();
    }

    private static Optional<ServiceInstance> find(StoreClient store, String id) {
        return store.services().resolve(ServiceQuery.of(SERVICE).every().linearizable()).join().instances().stream()
                .filter(instance -> instance.id().equals(id))
                .findAny();
    }
}
