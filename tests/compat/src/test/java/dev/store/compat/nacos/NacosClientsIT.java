package dev.store.compat.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.configuration.Draft;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventAction;
import dev.store.api.v1.EventFilter;
import dev.store.api.v1.EventsGrpc;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.ListEventsRequest;
import dev.store.api.v1.ReadOptions;
import dev.store.harness.Await;
import dev.store.harness.ChildProcesses;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.harness.Shell;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs Nacos' unmodified clients against three nodes, with a role that covers only their own names. */
@Timeout(900)
class NacosClientsIT {
    private static final String USER = "shop";
    private static final String CACHED = "cached text";
    private static final Duration POLL = Duration.ofMillis(500);

    @RegisterExtension
    static final NacosCluster NACOS = new NacosCluster(3, """
            roles:
              shop:
                - {actions: [read, write], kind: services, name: shop-*}
                - {actions: [read, write], kind: configuration, name: shop/own-*}
              dns:
                - {actions: [read], kind: services, name: shop-*}
            users:
              "anonymous:dns": [dns]
            """);

    @BeforeAll
    static void addUser() {
        NACOS.addUser(USER);
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA_1", "JAVA_2", "JAVA_3", "NODE"})
    void aClientRegistersDiscoversPublishesAndListensWithinItsRole(Sdk sdk) throws IOException {
        exercise(sdk);
    }

    /** Their installation takes minutes. */
    @ParameterizedTest
    @EnumSource(names = {"GO", "PYTHON"})
    @Tag("long")
    void theOtherClientsDoTheSame(Sdk sdk) throws IOException {
        exercise(sdk);
    }

    private static void exercise(Sdk sdk) throws IOException {
        Application application = NACOS.start(USER, sdk.command());
        String name = sdk.name().toLowerCase(Locale.ROOT).replace('_', '-');
        exerciseNaming(application, "shop-" + name);
        exerciseConfiguration(application, "own-" + name);

        publish("foreign-" + name, "not for the shop");
        registerInStore("bank-" + name);
        assertThat(application.ask("get foreign-" + name)).doesNotContain("not for the shop");
        assertThat(application.ask("publish foreign-" + name + " replaced")).startsWith("error");
        assertThat(application.ask("list bank-" + name)).doesNotContain("127.0.0.9");
        assertThat(application.ask("register bank-" + name + " 8080")).startsWith("error");
        assertThat(content("foreign-" + name)).isEqualTo("not for the shop");
        assertThat(instances("bank-" + name)).hasSize(1);
    }

    private static void exerciseNaming(Application application, String service) {
        String own = application.address() + ":8080";
        application.run("register " + service + " 8080");
        application.awaitReply("list " + service, own);
        assertThat(instances(service)).singleElement().satisfies(instance -> {
            assertThat(instance.address() + ":" + instance.port()).isEqualTo(own);
            assertThat(instance.weight()).isEqualTo(250);
            assertThat(instance.metadata()).containsEntry("stage", "blue");
        });

        application.run("subscribe " + service);
        registerInStore(service);
        application.awaitNotified("instances " + service, own + ",127.0.0.9:9090");
        application.run("deregister " + service + " 8080");
        application.awaitNotified("instances " + service, "127.0.0.9:9090");
    }

    private static void exerciseConfiguration(Application application, String dataId) {
        assertThat(application.ask("get " + dataId)).isEmpty();
        application.run("listen " + dataId);
        String text = "问候=你好 & 100%+";
        application.run("publish " + dataId + " " + text);
        assertThat(content(dataId)).isEqualTo(text);
        application.awaitNotified("content " + dataId, text);

        publish(dataId, "from Store");
        application.awaitNotified("content " + dataId, "from Store");
        application.awaitReply("get " + dataId, "from Store");
        application.run("remove " + dataId);
        application.awaitReply("get " + dataId, "");
    }

    @Test
    void dnsAndStoresClientFindAnInstanceOfNacosAndADrainReachesItsSubscribers() throws IOException {
        Application application = NACOS.start(USER, Sdk.JAVA_3.command());
        String own = application.address() + ":8080";
        registerInStore("shop-mixed");
        application.run("register shop-mixed 8080");
        application.run("subscribe shop-mixed");
        application.awaitNotified("instances shop-mixed", own + ",127.0.0.9:9090");
        awaitInDns("shop-mixed", application.address(), "127.0.0.9");

        ServiceInstance found = instances("shop-mixed").stream()
                .filter(instance -> instance.address().equals(application.address()))
                .findFirst()
                .orElseThrow();
        NACOS.client()
                .services()
                .drain("shop-mixed", found.node(), found.id(), true)
                .join();
        application.awaitNotified("instances shop-mixed", "127.0.0.9:9090");
        awaitInDns("shop-mixed", "127.0.0.9");
    }

    private static void awaitInDns(String service, String... addresses) {
        String server = "@" + NacosCluster.host(NACOS.cluster().leader());
        String port = Integer.toString(NacosCluster.DNS_PORT);
        Await.until(
                Await.TIMEOUT,
                Arrays.toString(addresses) + " in DNS",
                () -> Shell.run("dig", "+short", server, "-p", port, service + ".service.store")
                        .lines()
                        .sorted()
                        .toList()
                        .equals(List.of(addresses)));
    }

    @Test
    void aStagedReleaseReachesListenersInTurnAndIsAbortedWhenAnInstanceLeaves() throws IOException {
        publish("own-staged", "one");
        List<Application> both =
                List.of(NACOS.start(USER, Sdk.JAVA_2.command()), NACOS.start(USER, Sdk.JAVA_3.command()));
        for (Application application : both) {
            application.run("register shop-staged 8080");
            application.run("listen own-staged");
            application.awaitNotified("content own-staged", "one");
        }

        String count = "cat application-*/output.log | grep -c \"^content own-staged two\" >>stages";
        StoreCommand.Result released = release("two", "--soak 2s --gate '" + count + "'");
        assertThat(released.exitCode()).as(released.output()).isZero();
        assertThat(Files.readAllLines(NACOS.cluster().directory().resolve("stages")))
                .containsExactly("1", "2");

        var failing = CompletableFuture.supplyAsync(() -> release("three", "--soak 10m"), Thread::startVirtualThread);
        Application first = Await.value(
                Await.TIMEOUT,
                "the first stage",
                () -> both.stream()
                        .filter(each -> each.printed("content own-staged").contains("three"))
                        .findFirst());
        first.run("deregister shop-staged 8080");
        assertThat(failing.join().exitCode()).as(failing.join().output()).isEqualTo(1);
        first.awaitNotified("content own-staged", "two");
        assertThat(both)
                .filteredOn(each -> each.printed("content own-staged").contains("three"))
                .containsExactly(first);
    }

    private static StoreCommand.Result release(String text, String options) {
        return NACOS.shell("mkdir -p release/shop && printf " + text + " >release/shop/own-staged && "
                + "bin/store config apply release --yes --stages 1,all " + options);
    }

    @Test
    void aLeaderKillAndARollingRestartEmptyNoListEraseNoCacheAndRemoveNoInstance() throws IOException {
        surviveFaults("java", Sdk.JAVA_1, Sdk.JAVA_2, Sdk.JAVA_3);
    }

    @Test
    @Tag("long")
    void theOtherClientsSurviveTheSameFaults() throws IOException {
        surviveFaults("others", Sdk.GO, Sdk.PYTHON, Sdk.NODE);
    }

    private static void surviveFaults(String name, Sdk... sdks) throws IOException {
        String service = "shop-faults-" + name;
        String dataId = "own-faults-" + name;
        publish(dataId, CACHED);
        List<Application> all = new ArrayList<>();
        for (Sdk sdk : sdks) {
            all.add(NACOS.start(USER, sdk.command()));
        }
        Application silent = NACOS.start(USER, Sdk.JAVA_3.command());
        all.forEach(application -> application.run("register " + service + " 8080"));
        String addresses =
                all.stream().map(each -> each.address() + ":8080").sorted().collect(Collectors.joining(","));
        for (Application application : all) {
            application.awaitReply("list " + service, addresses);
            application.run("subscribe " + service);
            application.run("listen " + dataId);
            assertCached(application, dataId);
        }

        try (ExecutorService background = Executors.newSingleThreadExecutor()) {
            CompletableFuture<Void> faults = CompletableFuture.runAsync(
                    () -> {
                        killLeaderAndRestartAll(NACOS.cluster());
                        awaitExpiry(silent, "shop-silent-" + name);
                    },
                    background);
            Await.until(Await.TIMEOUT.multipliedBy(2), POLL, "the end of the faults", () -> {
                all.forEach(application -> assertCached(application, dataId));
                return faults.isDone();
            });
            faults.join();
        }

        assertThat(losses(service)).isEmpty();
        publish(dataId, "new text");
        registerInStore(service);
        for (Application application : all) {
            application.awaitNotified("content " + dataId, "new text");
            application.awaitNotified("instances " + service, addresses + ",127.0.0.9:9090");
            assertThat(application.printed("content " + dataId)).isSubsetOf(CACHED, "new text");
            assertThat(application.printed("instances " + service)).allMatch(list -> list.startsWith(addresses));
        }
    }

    private static void killLeaderAndRestartAll(Cluster cluster) {
        Node leader = cluster.leader();
        leader.kill();
        cluster.awaitLeader(Await.TIMEOUT);
        start(cluster, leader);
        for (Node node : cluster.nodes()) {
            node.terminate(Await.TIMEOUT);
            start(cluster, node);
        }
    }

    private static void start(Cluster cluster, Node node) {
        node.start();
        Await.until(
                Await.TIMEOUT, "the readiness of " + node, () -> node.client().isReady());
        cluster.awaitReady(Await.TIMEOUT);
    }

    /** Registers an instance and freezes its client. An instance whose renewals had ended earlier would expire before this one. */
    private static void awaitExpiry(Application silent, String service) {
        silent.awaitReply("register " + service + " 8080", "ok");
        ChildProcesses.signal(silent.pid(), "STOP");
        Await.until(
                Await.TIMEOUT,
                POLL,
                "the expiry of " + service,
                () -> !losses(service).isEmpty());
    }

    /** A client erases its cache file when a read says that the entry is missing. */
    private static void assertCached(Application application, String dataId) {
        String reply = application.ask("get " + dataId);
        // The Python client does not fall back to its cache when its connection breaks, with any server.
        if (!reply.startsWith("error Error [500]") && !reply.startsWith("error Error [-401]")) {
            assertThat(reply).isEqualTo(CACHED);
        }
        Await.until(
                Await.TIMEOUT,
                "a cache file in " + application.home(),
                () -> Shell.succeeds("grep", "-rqxF", "-D", "skip", CACHED, application.home() + "/"));
    }

    /** The removals and failures of a service's instances. The history also has those that were too short for a subscriber to see. */
    private static List<String> losses(String service) {
        ListEventsRequest request = ListEventsRequest.newBuilder()
                .setFilter(EventFilter.newBuilder().setNameContains(service))
                .setRead(ReadOptions.getDefaultInstance())
                .setLimit(500)
                .build();
        return EventsGrpc.newBlockingStub(NACOS.cluster().leader().client().channel())
                .list(request)
                .getEventsList()
                .stream()
                .filter(event -> event.getAction() == EventAction.EVENT_ACTION_DELETED
                        || event.getInstance().getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL)
                .map(ChangeEvent::getSummary)
                .toList();
    }

    private static void registerInStore(String service) {
        NACOS.client()
                .services()
                .register(Registration.of(service, "host", "native")
                        .address("127.0.0.9")
                        .port("http", 9090)
                        .persistent())
                .join()
                .letGo();
    }

    private static List<ServiceInstance> instances(String service) {
        return NACOS.client()
                .services()
                .resolve(ServiceQuery.of(service))
                .join()
                .instances();
    }

    private static void publish(String dataId, String text) {
        NACOS.client().config().publish(Draft.of("shop/" + dataId, text)).join();
    }

    private static String content(String dataId) {
        return NACOS.client().config().get("shop/" + dataId).join().text();
    }
}
