package dev.store.server.model;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.Health;
import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.discovery.ServicesClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.server.testing.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the registry converges to each application's latest description of its instance. Applications update
 * their instances and restart, while the cluster drops instances at random moments.
 */
final class RegistryModel implements Model {
    private static final int STEPS = 10;
    private static final int APPLICATIONS = 6;

    /** An application, with the instance state that the cluster has acknowledged to it. */
    private static final class Application implements AutoCloseable {
        private final ModelEnvironment environment;
        private final String service;
        private final String id;
        private final Random random;
        private StoreClient client;
        private @Nullable RegisteredInstance registered;
        private int port;
        private int weight;
        private boolean draining;
        private Health health = Health.CRITICAL;

        Application(ModelEnvironment environment, String service, int number, long seed) {
            this.environment = environment;
            this.service = service;
            this.id = "" + number;
            this.random = new Random(seed * APPLICATIONS + number);
            this.client = environment.another();
        }

        private ServicesClient services() {
            return client.services();
        }

        void step() {
            RegisteredInstance present = registered;
            try {
                if (present == null) {
                    register();
                } else {
                    change(present);
                }
            } catch (CompletionException e) {
                // The cluster had dropped the instance, so the update did not take effect.
                Model.expect(
                        GrpcErrors.fromGrpc(e).code() == ErrorCode.INSTANCE_NOT_FOUND,
                        "%s changes its instance, and gets %s",
                        this,
                        e);
            }
        }

        private void change(RegisteredInstance present) {
            switch (random.nextInt(10)) {
                case 0 -> register();
                case 1, 2 -> {
                    int next = 1 + random.nextInt(100);
                    services().weight(service, "h", id, next).join();
                    weight = next;
                }
                case 3, 4 -> {
                    boolean next = random.nextBoolean();
                    services().drain(service, "h", id, next).join();
                    draining = next;
                }
                case 5 -> {
                    services().register(registration(9_999)).cancel(true);
                    // The outcome is unknown, so register again to get a known state.
                    register();
                }
                case 6 -> {
                    if (random.nextBoolean()) {
                        present.close();
                        registered = null;
                        health = Health.CRITICAL;
                    }
                }
                case 7 -> restart(present);
                default -> {
                    Health next = random.nextBoolean() ? Health.PASSING : Health.WARNING;
                    present.report("ready", next, "").join();
                    health = next;
                }
            }
        }

        private Registration registration(int at) {
            return Registration.of(service, "h", id)
                    .address("10.0.0.1")
                    .port("http", at)
                    .ttl(Duration.ofSeconds(2))
                    .reportedCheck("ready");
        }

        private void register() {
            int next = 1 + random.nextInt(1_000);
            registered = services().register(registration(next)).join();
            port = next;
            weight = 100;
            draining = false;
        }

        /** Replaces the application's process with a new one, before the old one shuts down or crashes. */
        private void restart(RegisteredInstance old) {
            StoreClient before = client;
            client = environment.another();
            // Otherwise the old process might register again if the instance is dropped just now.
            old.letGo();
            health = Health.CRITICAL;
            register();
            ServiceInstance now = find(all(environment, service));
            Model.expect(
                    now == null || now.port("http") != port || now.health() == Health.CRITICAL,
                    "%s, of a new process that has reported nothing, is %s",
                    this,
                    String.valueOf(now));
            if (random.nextBoolean()) {
                Model.expect(!old.deregister().join(), "%s was removed when the previous process deregistered", this);
            }
            before.close();
        }

        private @Nullable ServiceInstance find(List<ServiceInstance> all) {
            return all.stream()
                    .filter(instance -> instance.id().equals(id))
                    .findFirst()
                    .orElse(null);
        }

        boolean isAsSaid(List<ServiceInstance> all) {
            ServiceInstance is = find(all);
            if (registered == null || is == null) {
                return registered == null && is == null;
            }
            return is.port("http") == port
                    && is.weight() == weight
                    && is.draining() == draining
                    && is.health() == health;
        }

        @Override
        public String toString() {
            return registered == null
                    ? id + " gone"
                    : id + " port=" + port + " weight=" + weight + " draining=" + draining + " " + health;
        }

        @Override
        public void close() {
            client.close();
        }
    }

    @Override
    public void play(ModelEnvironment environment, long seed) {
        String service = "registry" + seed;
        List<Application> applications = IntStream.range(0, APPLICATIONS)
                .mapToObj(number -> new Application(environment, service, number, seed))
                .toList();
        runWhileDroppingInstances(environment, service, applications, new Random(seed));
        for (Application application : applications) {
            TestCluster.await(application + "", () -> application.isAsSaid(all(environment, service)));
        }
        applications.forEach(Application::close);
    }

    private static List<ServiceInstance> all(ModelEnvironment environment, String service) {
        return environment
                .steady()
                .services()
                .resolve(ServiceQuery.of(service).every().linearizable())
                .join()
                .instances();
    }

    private static void runWhileDroppingInstances(
            ModelEnvironment environment, String service, List<Application> applications, Random random) {
        CompletableFuture<Void> done = CompletableFuture.allOf(applications.stream()
                .map(application -> Model.inBackground(() -> {
                    for (int step = 0; step < STEPS; step++) {
                        application.step();
                    }
                }))
                .toArray(CompletableFuture<?>[]::new));
        while (!done.isDone()) {
            Model.pause(random, 40);
            environment.perhapsRestart(random, 200);
            environment
                    .steady()
                    .services()
                    .deregister(service, "h", "" + random.nextInt(APPLICATIONS))
                    .join();
        }
        done.join();
    }
}
