package dev.store.e2e.docs;

import static dev.store.e2e.docs.RegionShell.caOf;
import static dev.store.e2e.docs.RegionShell.run;
import static dev.store.e2e.docs.RegionShell.startSecured;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.Health;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceQuery;
import dev.store.e2e.clients.Balancers;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.FaultProxy;
import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of the guide to several regions. Only addresses and directories differ from what a reader types. The test checks
 * the order of outcomes, and prints the recovery times; {@code bin/bench regions} checks the time of a failover.
 */
@Timeout(1_200)
class RegionsGuideIT {
    private static final String PAGE = "docs/operations/regions.md";
    private static final String SERVICE = "pay";
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final Pattern ADDRESS = Pattern.compile("127\\.0\\.0\\.1:\\d+");
    private static final Duration COMMAND_INTERVAL = Duration.ofMillis(500);

    /** Three instances are the fewest that get protection, which must not keep the callers in their region. */
    private final List<RegionalInstance> local =
            Stream.generate(() -> new RegionalInstance("eu")).limit(3).toList();

    private final RegionalInstance remote = new RegionalInstance("us");
    private final List<RegionalCaller> callers = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void envoyAndTheClientsSurviveAnEvacuationAndTheLossOfAllLocalInstances() throws IOException {
        // The ports of the second region start 100 above those of the first.
        int basePort = Ports.freeBlock(110);
        String endpoint = "127.0.0.1:" + basePort;
        // A reader reaches eu at the default port. STORE_ENDPOINTS would also override the endpoints of --context.
        StoreCommand eu = new RegionShell(directory).store(Map.of("STORE_CONTEXT", "local-eu"));
        List<String> tryIt = block("store cluster start").stream()
                .map(command -> command.replace("8081", Integer.toString(local.get(0).port))
                        .replace("8082", Integer.toString(remote.port))
                        .replace("cluster start", "cluster start --base-port " + basePort))
                .toList();
        try (Balancers balancers = new Balancers(directory, endpoint)) {
            tryIt.subList(0, tryIt.size() - 1).forEach(command -> runAsCommented(eu, command));
            remote.start();
            startLocalInstances();
            underTraffic(eu, basePort, balancers);
            run(eu, tryIt.get(tryIt.size() - 1));
            assertThat(directory.resolve("cluster")).doesNotExist();
        } finally {
            remote.stop();
            local.forEach(RegionalInstance::stop);
            eu.run("cluster", "destroy", "--yes");
        }
    }

    /** A {@code resolve} must list exactly the address in its comment. The leader decides on a failover after the write. */
    private static void runAsCommented(StoreCommand store, String command) {
        if (command.startsWith("store service resolve")) {
            assertThat(addresses(command)).as(command).isNotEmpty();
            Await.until(
                    Await.TIMEOUT,
                    COMMAND_INTERVAL,
                    command,
                    () -> addresses(store.shell(command).output()).equals(addresses(command)));
        } else {
            assertThat(run(store, command)).contains(command.startsWith("store config get") ? "limit: 100" : "");
        }
    }

    private static List<String> addresses(String text) {
        return ADDRESS.matcher(text).results().map(found -> found.group()).toList();
    }

    private void underTraffic(StoreCommand eu, int basePort, Balancers balancers) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        String envoyPort = Integer.toString(Ports.free());
        run(eu, "store service policy pay --failover-return 1s");
        try (FaultProxy heartbeats = FaultProxy.open(
                        new InetSocketAddress(loopback, Ports.free()),
                        () -> new InetSocketAddress(loopback, basePort));
                StoreClient owner = connect(heartbeats.endpoint());
                StoreClient observer = connect("127.0.0.1:" + basePort);
                PeerProcess envoy = startEnvoy(eu, envoyPort)) {
            for (RegionalInstance instance : local) {
                // A client's driver reports only the id of the instance that it picks.
                Registration registration = Registration.of(SERVICE, "eu-1", Integer.toString(instance.port));
                owner.services()
                        .register(registration
                                .address("127.0.0.1")
                                .port("http", instance.port)
                                .ttl(TTL))
                        .join();
            }
            awaitReturn(observer);
            try {
                balancers
                        .subscribe(SERVICE)
                        .forEach((name, picks) -> callers.add(new RegionalCaller(name, SERVICE, picks)));
                callers.add(new RegionalCaller("envoy", SERVICE, () -> Optional.of(envoyPort)));
                callers.forEach(caller -> caller.awaitCallsTo("eu"));
                envoy.requireRunning();
                callers.forEach(RegionalCaller::clearHistory);
                evacuate(eu);
                loseTheLocalInstances(heartbeats, observer);
            } finally {
                callers.forEach(RegionalCaller::close);
            }
        }
    }

    private void evacuate(StoreCommand eu) throws IOException {
        List<String> commands = block("store region evacuate");
        run(eu, commands.get(0));
        expect("us", "eu us");
        local.forEach(RegionalInstance::stop);
        expect("us", "eu us");
        startLocalInstances();
        run(eu, commands.get(1));
        expect("eu", "eu us eu");
    }

    /** Callers that only pick fail until the TTL has passed. After a caller's first call to the other region, none of its calls may fail. */
    private void loseTheLocalInstances(FaultProxy heartbeats, StoreClient observer) throws IOException {
        callers.forEach(RegionalCaller::clearHistory);
        heartbeats.refuse();
        local.forEach(RegionalInstance::stop);
        expect("us", "(eu |failed )*(us eu )*us");

        List<ServiceInstance> lost = observer.services()
                .resolve(ServiceQuery.of(SERVICE).every())
                .join()
                .instances();
        assertThat(lost).hasSameSizeAs(local).allMatch(instance -> instance.health() == Health.CRITICAL);
        Instant noticed = lost.stream()
                .map(ServiceInstance::since)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        for (RegionalCaller caller : callers) {
            System.out.printf(
                    "%s: calls succeeded %d ms after the last local instance became critical%n",
                    caller, Duration.between(noticed, caller.awaitCallsTo("us")).toMillis());
        }

        startLocalInstances();
        heartbeats.heal();
        awaitReturn(observer);
        // Until the return delay has passed, callers get the instances of both regions.
        expect("eu", "(eu |failed )*us eu( us eu)*");
    }

    private void awaitReturn(StoreClient observer) {
        Await.until(Await.TIMEOUT, "only the local instances", () -> {
            List<ServiceInstance> called =
                    observer.services().resolve(ServiceQuery.of(SERVICE)).join().instances();
            return called.size() == local.size()
                    && called.stream().allMatch(one -> one.node().equals("eu-1"));
        });
    }

    private void expect(String region, String history) {
        for (RegionalCaller caller : callers) {
            caller.awaitCallsTo(region);
            caller.assertHistory(history);
        }
    }

    private void startLocalInstances() throws IOException {
        for (RegionalInstance instance : local) {
            instance.start();
        }
    }

    private PeerProcess startEnvoy(StoreCommand eu, String port) {
        run(
                eu,
                "store xds bootstrap --for envoy --node edge-1 --service pay --listen 127.0.0.1:" + port
                        + " > envoy.json");
        return PeerProcess.start(
                List.of(
                        PeerProcess.program("envoy"),
                        "-c",
                        "envoy.json",
                        "--disable-hot-restart",
                        "--concurrency",
                        "1"),
                Map.of(),
                directory.resolve("envoy.log"));
    }

    private static StoreClient connect(String endpoint) {
        return StoreClient.builder()
                .endpoints(endpoint)
                .timeout(Duration.ofSeconds(60))
                .build();
    }

    /** Each cluster has its own CA, and enforces access control. */
    @Test
    void securedClustersAreLinkedWithANarrowRole() throws IOException {
        Path links = directory.resolve("links");
        Path credential = Files.createDirectories(links.resolve("us"));
        try (Cluster source = startSecured(Map.of("cluster.region", "us"));
                Cluster target =
                        startSecured(Map.of("cluster.region", "eu", "cluster.link-credentials", links.toString()))) {
            StoreCommand us = new RegionShell(directory).administrator(source);
            StoreCommand eu = new RegionShell(directory).administrator(target);
            run(
                    us,
                    "store service register payouts 127.0.0.1:1 -n shop && store service register pay 127.0.0.1:2 -n shop");
            run(us, "echo 'limit: 100' | store config publish shared/pay.yaml - -n shop");

            block("store role add").forEach(command -> run(us, command));
            Files.move(directory.resolve("token"), credential.resolve("token"));
            Files.copy(caOf(source), credential.resolve("ca.pem"));
            block("store region add")
                    .forEach(command -> run(eu, command.replace("us1:7400,us2:7400,us3:7400", source.endpoints())));

            assertThat(run(eu, "store config get shared/pay.yaml -n shop")).contains("limit: 100");
            assertThat(run(eu, "store service resolve payouts -n shop --from-region us"))
                    .contains("127.0.0.1:1");
            assertRefused(eu, "store region import us -n shop --service orders", "orders");
            assertRefused(
                    eu, "echo 'limit: 1' | store config publish shared/pay.yaml - -n shop -o json", "READ_ONLY_COPY");

            block("store service policy pay -n shop").forEach(command -> run(eu, command));
            runAsCommented(eu, "store service resolve pay -n shop # 127.0.0.1:2");
            block("store service policy pay-basic").forEach(command -> run(eu, command));
            block("store region resume").forEach(command -> run(eu, command));
            assertRefused(eu, "store region resume us -n typo", "namespace typo imports nothing from us");
            assertRefused(eu, "store region evacuate -n shop", "all namespaces");
            assertRefused(eu, "store region remove us -n shop", "all namespaces");
            assertRefused(eu, "store region detach us -n shop --group shraed --dry-run", "does not import shraed");
            assertRefused(eu, "store region remove us --dry-run", "store region detach us -n shop");
            run(eu, "store region detach us -n shop --yes");
            run(eu, "echo 'limit: 1' | store config publish shared/pay.yaml - -n shop");
            assertRefused(
                    us,
                    "echo 'limit: 2' | store config publish shared/pay.yaml - -n shop",
                    "its home moved to region eu");
            assertRefused(eu, "store region status", "store region import eu -n shop --group shared --replace");
            run(us, "store region detach eu -n shop --group shared --split --yes");
            run(us, "echo 'limit: 2' | store config publish shared/pay.yaml - -n shop");
        }
    }

    @Test
    void aLinkIsNotRemovedWithoutAQuestionWhileADetachIsUnconfirmed() {
        try (Cluster local = Cluster.start(1, Map.of("cluster.region", "eu"))) {
            StoreCommand home = local.command(directory);
            try (Cluster former = Cluster.start(1, Map.of("cluster.region", "us"))) {
                run(former.command(directory), "echo 'limit: 1' | bin/store config publish shared/pay.yaml -");
                run(home, "bin/store region add us " + former.endpoints() + " --plaintext");
                run(home, "bin/store region import us --group shared");
            }
            run(home, "bin/store region detach us --yes");

            assertRefused(home, "bin/store region remove us", "us has not confirmed the detach of group shared");
            run(home, "bin/store region remove us --yes");
        }
    }

    private static List<String> block(String start) {
        return RegionShell.block(PAGE, start);
    }

    private static void assertRefused(StoreCommand store, String command, String cause) {
        StoreCommand.Result result = store.shell(command);
        assertThat(result.exitCode()).as("%s: %s", command, result.output()).isNotZero();
        assertThat(result.output()).contains(cause);
    }
}
