package dev.store.server.model;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.Balancing;
import dev.store.api.discovery.Health;
import dev.store.api.discovery.Policy;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.discovery.ServicesClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Checks that the server and client-side load balancers choose the instances that {@link ServiceModel} predicts,
 * respect weights, and avoid unresponsive instances.
 */
final class BalancersModel implements Model {
    private static final int SERVICES = 10;

    @Override
    public void play(ModelEnvironment environment, long seed) throws IOException {
        Random random = new Random(seed);
        for (int i = 0; i < SERVICES; i++) {
            environment.perhapsRestart(random, 2 * SERVICES);
            choose(environment, "choice" + seed + "-" + i, random, i == 0);
        }
        ServicesClient services = environment.steady().services();
        String service = "shares" + seed;
        for (int i = 0; i < 3; i++) {
            services.register(Registration.of(service, "h", "" + i)
                            .address("10.0.0.1")
                            .port("http", 80)
                            .persistent())
                    .join();
        }
        shareByWeight(services, service, random);
        avoidUnresponsiveInstance(services, service, random);
    }

    private static void choose(ModelEnvironment environment, String service, Random random, boolean alsoAlone)
            throws IOException {
        ServicesClient services = environment.steady().services();
        String version = alsoAlone || random.nextInt(3) == 0 ? "1" : "";
        boolean nearFirst = random.nextInt(4) > 0;
        int nearAtLeast = random.nextInt(3);
        ServiceModel model = new ServiceModel(version, nearFirst, nearAtLeast);
        services.setPolicy(
                        service,
                        Policy.DEFAULT
                                .zoneMinHealthy(nearAtLeast)
                                .defaultVersion(version)
                                .zonePreference(nearFirst))
                .join();
        int instances = (alsoAlone ? 6 : 1) + random.nextInt(7);
        // Instances fail last, so that all that fail were healthy at the same time.
        List<Runnable> failures = new ArrayList<>();
        for (int i = 0; i < instances; i++) {
            failures.add(fill(services, service, "" + i, model, random));
        }
        failures.forEach(Runnable::run);
        TreeSet<String> called = new TreeSet<>(model.called());
        TreeSet<String> named = new TreeSet<>();
        for (ServiceInstance instance : services.resolve(
                        ServiceQuery.of(service).preferZone("z1", "r1").linearizable())
                .join()
                .instances()) {
            named.add(instance.id());
        }
        Model.expect(named.equals(called), "a member resolves %s of %s instead of %s", named, service, called);
        BalancerOptions near = BalancerOptions.of(Balancing.ROUND_ROBIN).inZone("z1", "r1");
        Path directory = environment.directory("last-known");
        try (ServiceBalancer balancer = services.lastKnown(directory).balancer(service, near)) {
            Set<String> picked = picked(balancer);
            Model.expect(picked.equals(called), "a balancer calls %s of %s instead of %s", picked, service, called);
        }
        if (alsoAlone) {
            try (StoreClient alone = environment.cutOff();
                    ServiceBalancer balancer =
                            alone.services().lastKnown(directory).balancer(service, near)) {
                Set<String> picked = picked(balancer);
                Model.expect(
                        picked.equals(called),
                        "without a member, a balancer calls %s of %s instead of %s",
                        picked,
                        service,
                        called);
            }
        }
    }

    /** Registers an instance, which may become healthy. The returned action may make it fail. */
    private static Runnable fill(
            ServicesClient services, String service, String id, ServiceModel model, Random random) {
        ServiceModel.Member member = new ServiceModel.Member(
                random.nextBoolean() ? "z1" : "z2",
                random.nextBoolean() ? "r1" : "r2",
                random.nextInt(3) == 0 ? "2" : "1",
                random.nextInt(5) == 0,
                false,
                false);
        Registration registration = Registration.of(service, "h", id)
                .address("10.0.0.1")
                .port("http", 80)
                .persistent()
                .zone(member.zone())
                .region(member.region())
                .version(member.version())
                .reportedCheck("ready");
        services.register(member.draining() ? registration.draining() : registration)
                .join();
        boolean passes = random.nextInt(3) > 0;
        boolean fails = random.nextBoolean();
        if (passes) {
            services.report(service, "h", id, "ready", Health.PASSING, "").join();
        }
        model.put(id, member.reports(passes));
        return () -> {
            if (fails) {
                services.report(service, "h", id, "ready", Health.CRITICAL, "").join();
                model.put(id, member.reports(passes).reports(false));
            }
        };
    }

    private static Set<String> picked(ServiceBalancer balancer) {
        TreeSet<String> picked = new TreeSet<>();
        try {
            for (int i = 0; i < 26; i++) {
                picked.add(balancer.pick().instance().id());
            }
        } catch (StoreException e) {
            Model.expect(e.code() == ErrorCode.INSTANCE_NOT_FOUND, "a balancer fails with %s", e);
        }
        return picked;
    }

    /**
     * Checks that each instance gets its share of as many calls as the weights add up to, whatever the weights were
     * before.
     */
    private static void shareByWeight(ServicesClient services, String service, Random random) {
        try (ServiceBalancer balancer = services.balancer(service, options(Balancing.WEIGHTED, random, () -> 0))) {
            for (int scale : new int[] {10_000, 10}) {
                Map<String, Integer> weights = new TreeMap<>();
                for (int i = 0; i < 3; i++) {
                    int weight = 1 + random.nextInt(scale);
                    services.weight(service, "h", "" + i, weight).join();
                    weights.put("" + i, weight);
                }
                TestCluster.await("the weights are known", () -> knows(balancer, weights));
                int all = weights.values().stream().mapToInt(Integer::intValue).sum();
                Map<String, Integer> calls = calls(balancer, all);
                weights.forEach((id, weight) -> Model.expect(
                        Math.abs(calls.getOrDefault(id, 0) - weight) <= 2, "calls by weight %s: %s", weights, calls));
            }
        }
        for (int i = 0; i < 3; i++) {
            services.weight(service, "h", "" + i, 100).join();
        }
    }

    private static boolean knows(ServiceBalancer balancer, Map<String, Integer> weights) {
        return balancer.ready().join().instances().size() == weights.size()
                && java.util.Objects.requireNonNull(balancer.state()).instances().stream()
                        .allMatch(instance -> weights.getOrDefault(instance.id(), 0) == instance.weight());
    }

    private static Map<String, Integer> calls(ServiceBalancer balancer, int count) {
        Map<String, Integer> calls = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            ServiceBalancer.Pick pick = balancer.pick();
            calls.merge(pick.instance().id(), 1, Integer::sum);
            pick.succeeded();
        }
        return calls;
    }

    /**
     * Checks that an instance that never responds gets less than its share. The two others take a millisecond per call.
     */
    private static void avoidUnresponsiveInstance(ServicesClient services, String service, Random random) {
        AtomicLong clock = new AtomicLong();
        String hangs = "" + random.nextInt(3);
        try (ServiceBalancer balancer = services.balancer(service, options(Balancing.PEAK_EWMA, random, clock::get))) {
            int hung = 0;
            for (int i = 0; i < 300; i++) {
                ServiceBalancer.Pick pick = balancer.pick();
                clock.addAndGet(1_000_000);
                if (pick.instance().id().equals(hangs)) {
                    hung++;
                } else {
                    pick.succeeded();
                }
            }
            Model.expect(hung < 100, "%d of 300 calls go to the unresponsive one of three instances", hung);
        }
    }

    private static BalancerOptions options(
            Balancing balancing, Random random, java.util.function.LongSupplier nanoClock) {
        return new BalancerOptions(balancing, "", "", "", random, nanoClock);
    }
}
