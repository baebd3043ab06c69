package dev.store.bench.soak;

import dev.store.api.access.Action;
import dev.store.api.access.Grant;
import dev.store.api.access.Kind;
import dev.store.api.client.StoreClient;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceQuery;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** A service with two healthy instances, and a replica that keeps registering a new address and crashing. */
final class CrashLoop {
    static final String SERVICE = "web";
    private static final String HEALTHY = "127.0.0.2";

    private final Clients clients;
    private final DeadAddresses dead;

    CrashLoop(Clients clients, DeadAddresses dead) {
        this.clients = clients;
        this.dead = dead;
    }

    /** Registers the healthy instances, permits DNS queries, and returns the activities. */
    List<Activity> open() {
        StoreClient store = clients.store();
        store.access()
                .roles()
                .create("dns", Grant.of(Kind.SERVICES, Action.READ))
                .join();
        store.access().users().createWithoutPassword("anonymous:dns", "dns").join();
        store.services().register(StoreActivities.instance(SERVICE, 0, HEALTHY)).join();
        store.services()
                .register(StoreActivities.instance(SERVICE, 1, "127.0.0.3"))
                .join();
        ServiceBalancer balancer = store.services().balancer(SERVICE, BalancerOptions.DEFAULT);
        return List.of(
                new Activity("crash-loop", 4_000, number -> {
                    crash(number + 2);
                    lookUp("resolve", this::resolve);
                    lookUp("balancer", () -> pickAll(balancer));
                    lookUp("dns", () -> clients.dns(number, SERVICE));
                    lookUp(
                            "consul",
                            () -> clients.get(number, "/v1/health/service/" + SERVICE + "?passing")
                                    .ok());
                }),
                new Activity("dns", 1_000, number -> {
                    Activity.expect(clients.dns(number, SERVICE), HEALTHY);
                    Activity.expect(clients.dns(number, "absent-" + number), "NXDOMAIN");
                }));
    }

    private void crash(long replica) {
        try {
            clients.store()
                    .services()
                    .register(StoreActivities.instance(SERVICE, replica, DeadAddresses.address(replica)))
                    .join()
                    .letGo();
        } finally {
            // A registration that timed out may still have been applied.
            dead.crashed(replica, System.nanoTime());
        }
    }

    private void lookUp(String caller, Callable<String> request) throws Exception {
        long sentNanos = System.nanoTime();
        String response = request.call();
        dead.count(caller, sentNanos, response);
        Activity.expect(response, HEALTHY);
    }

    private String resolve() {
        return clients.store().services().resolve(ServiceQuery.of(SERVICE)).join().instances().stream()
                .map(ServiceInstance::address)
                .collect(Collectors.joining(" "));
    }

    /** Picks often enough to reach every instance that the balancer uses. */
    private static String pickAll(ServiceBalancer balancer) {
        StringBuilder addresses = new StringBuilder();
        for (int left = 20
                        * Objects.requireNonNull(balancer.state()).instances().size();
                left > 0;
                left--) {
            ServiceBalancer.Pick pick = balancer.pick();
            addresses.append(pick.instance().address()).append(' ');
            pick.succeeded();
        }
        return addresses.toString();
    }
}
