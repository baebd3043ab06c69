package dev.store.bench.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.Identity;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.Registration;
import dev.store.bench.cluster.LocalCluster;
import dev.store.harness.Await;
import dev.store.harness.Distribution;
import io.grpc.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

/** Tests the simulated application against one real node. */
@Timeout(600)
class ApplicationIT {
    private static final Duration TTL = Duration.ofSeconds(2);
    private static final int SUBSCRIPTIONS = 11;

    private static LocalCluster cluster;

    @BeforeAll
    static void startNode() {
        Distribution.find().prepareArchive();
        cluster = LocalCluster.startWithNacos(Distribution.find().layout(), 1, 0, false);
    }

    @AfterAll
    static void stopNode() {
        cluster.close();
    }

    @Test
    void opensTheSameStreamsAndSendsTheSameRequestsAsTheJavaClient() throws IOException {
        Profile profile = new Profile(100, 0, "own", List.of("a", "b", "c", "d", "e"), Duration.ofSeconds(6));
        try (StoreClient store = connect(cluster.endpoints().get(0))) {
            store.config().publish(Draft.of("fleet/shared", "text")).join();
            profile.watched()
                    .forEach(service -> store.services()
                            .register(Registration.of(service, "host", "one")
                                    .address("10.0.0.1")
                                    .persistent())
                            .join()
                            .letGo());
        }

        Set<String> real;
        try (RecordingProxy proxy = new RecordingProxy(cluster.endpoints().get(0));
                StoreClient store = connect(proxy.endpoint())) {
            store.services()
                    .register(Registration.of(
                                    profile.service(), profile.instance().getNode(), profile.id())
                            .address(profile.address())
                            .port("http", Profile.PORT)
                            .metadata("build", Profile.BUILD)
                            .ttl(profile.ttl()))
                    .join();
            profile.watched().forEach(service -> store.services().balancer(service, BalancerOptions.DEFAULT));
            store.config()
                    .follow()
                    .entry("fleet/shared")
                    .as(Identity.of(profile.id()))
                    .start(change -> {});
            real = requestsAcrossAReconnect(proxy);
        }

        try (RecordingProxy proxy = new RecordingProxy(cluster.endpoints().get(0));
                Generator generator = new Generator(List.of(proxy.endpoint()), null)) {
            Fleet fleet = start(generator, FleetSystem.STORE, profile);
            assertThat(requestsAcrossAReconnect(proxy)).containsExactlyElementsOf(real);
            fleet.kill();
        }
    }

    @Test
    void registersWithANewOperationAfterTheTimeoutOfTheJavaClient() throws IOException {
        try (RecordingProxy proxy = new RecordingProxy(cluster.endpoints().get(0));
                Generator generator = new Generator(List.of(proxy.endpoint()), null)) {
            proxy.losesResponses = true;
            Client client = new Client(generator, "127.0.0.1", 0, null);
            generator.run(new StoreRegistrar(client, Profile.of(300, 100, TTL))::register);

            Await.until(Await.TIMEOUT, "a second operation", () -> proxy.requests.size() > 1);
            generator.run(client::close);

            assertThat(proxy.requests.toString()).contains("sequence: 1 ", "sequence: 2 ");
        }
    }

    private static StoreClient connect(String endpoint) {
        return StoreClient.builder()
                .endpoints(endpoint)
                .timeout(Duration.ofMinutes(2))
                .build();
    }

    private static Set<String> requestsAcrossAReconnect(RecordingProxy proxy) {
        Await.until(Await.TIMEOUT, "all snapshots", () -> proxy.snapshots.get() >= SUBSCRIPTIONS);
        for (String expected : List.of(" ack ", "HeartbeatStream")) {
            Await.until(Await.TIMEOUT, expected, () -> proxy.requests.toString().contains(expected));
        }
        List<String> streams = List.of("store.v1.Discovery/HeartbeatStream", "store.v1.Subscriptions/Subscribe");
        Await.until(Await.TIMEOUT, "only " + streams, () -> proxy.openCalls().equals(streams));
        proxy.breakCalls();
        Await.until(Await.TIMEOUT, "all resumptions", () -> proxy.snapshots.get() >= 2 * SUBSCRIPTIONS);
        return new TreeSet<>(proxy.requests);
    }

    @Test
    void everyProtocolRenewsItsInstanceAndHasItsExpiryInTheHistory() {
        List<FleetSystem> systems = List.copyOf(EnumSet.complementOf(EnumSet.of(FleetSystem.ETCD)));
        Function<FleetSystem, Profile> profile = system -> Profile.of(200 + systems.indexOf(system), 100, TTL);
        try (Generator generator = new Generator(cluster.endpoints(), cluster.nacosGrpcAddresses(), null);
                StoreClient store = connect(cluster.endpoints().get(0))) {
            store.config().publish(Draft.of("fleet/shared", "0x")).join();
            List<Fleet> fleets = systems.stream()
                    .map(system -> start(generator, system, profile.apply(system)))
                    .toList();
            long registered = System.nanoTime();
            for (Fleet fleet : fleets) {
                assertThat(fleet.await(application -> application.registrar().wasRenewedAfter(registered), deadline()))
                        .isTrue();
                fleet.kill();
            }

            for (FleetSystem system : systems) {
                Await.until(
                        Await.TIMEOUT,
                        "the expiry on " + system,
                        () -> expired(generator, system)
                                .contains(profile.apply(system).id()));
            }
        }
    }

    private static List<String> expired(Generator generator, FleetSystem system) {
        Client client = new Client(generator, "127.0.0.1", 0, null);
        CompletableFuture<List<Operator.Expiry>> history = new CompletableFuture<>();
        generator.run(() -> system.operator().expiries(client, history::complete));
        List<Operator.Expiry> expiries = history.orTimeout(2, TimeUnit.MINUTES).join();
        generator.run(client::close);
        return expiries.stream().map(Operator.Expiry::id).toList();
    }

    private static Fleet start(Generator generator, FleetSystem system, Profile profile) {
        Fleet fleet = new Fleet(generator, system, options("--balancers"), null);
        assertThat(fleet.start(List.of(profile), deadline()))
                .as(() -> system + ": " + generator.get(generator::takeFailures))
                .isTrue();
        return fleet;
    }

    private static FleetOptions options(String... arguments) {
        FleetOptions options = new FleetOptions();
        new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments);
        return options;
    }

    private static Deadline deadline() {
        return Deadline.after(2, TimeUnit.MINUTES);
    }

    @Test
    void aNacosFleetGetsEachVersionAndEachWaveOfADeployment() {
        FleetOptions options = options("--warmup=0", "--seconds=1", "--phases=START,CONFIGURATION,DEPLOYMENT");
        try (LocalCluster own = LocalCluster.startWithNacos(Distribution.find().layout(), 1, 0, false);
                FleetRun run = new FleetRun(own, FleetSystem.STORE_NACOS, options, null, _ -> {})) {
            assertThat(run.run(20))
                    .doesNotContainValue(Row.TIMED_OUT)
                    .containsEntry(Row.ADMITTED, 20.0)
                    .containsEntry(Row.EXPIRED, 0.0)
                    .containsKeys(Row.CONFIGURATION_TIME, Row.DEPLOYMENT_TIME);
        }
    }

    @Test
    void aRunReportsEveryPhaseThatOneNodeAllows() {
        FleetOptions options = options("--warmup=0", "--seconds=1", "--surplus=5");
        options.phases = List.copyOf(EnumSet.complementOf(EnumSet.of(FleetOptions.Phase.FAILOVER)));
        try (FleetRun run = new FleetRun(cluster, FleetSystem.STORE, options, null, line -> {})) {
            assertThat(run.run(20))
                    .doesNotContainValue(Row.TIMED_OUT)
                    .containsEntry(Row.ADMITTED, 20.0)
                    .containsEntry(Row.OVERLOAD_ADMITTED, 25.0)
                    .containsEntry(Row.RESTART_CONNECTIONS, 1.0)
                    .containsKeys(
                            Row.WARM_CONNECTION,
                            Row.STEADY_CPU,
                            Row.CONFIGURATION_TIME,
                            Row.DEPLOYMENT_TIME,
                            Row.RESTART_TIME,
                            Row.RESTART_CPU,
                            Row.RESTART_TIMEOUTS,
                            Row.RESTART_EXPIRED);
        }
    }
}
