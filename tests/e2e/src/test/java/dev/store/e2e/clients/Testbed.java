package dev.store.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.store.api.access.AccessClient;
import dev.store.api.access.Action;
import dev.store.api.access.Grant;
import dev.store.api.access.Kind;
import dev.store.api.access.Mode;
import dev.store.api.client.Entry;
import dev.store.api.client.Keys;
import dev.store.api.client.StoreClient;
import dev.store.api.client.StoreClientBuilder;
import dev.store.api.configuration.Draft;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.files.MasterKeyFile;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.FaultProxy;
import dev.store.harness.HarnessException;
import dev.store.harness.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Three nodes with TLS and access control, and one driver for each client. The drivers have a narrow role, and reach the nodes
 * through proxies. Their certificates and tokens are short-lived, and are renewed in time. The administrator connects directly,
 * so it works while the drivers are cut off.
 */
final class Testbed implements AutoCloseable {
    /** The prefix of all names that the drivers may use. */
    static final String PREFIX = "app";

    /** The name of the drivers' user, and of its role. */
    static final String USER = "application";

    /** What identifies the drivers. They present a certificate in both cases. */
    enum Credential {
        TOKEN,
        CERTIFICATE
    }

    final Cluster cluster;
    final StoreClient admin;
    final Certificates certificates;
    final ClientNetwork network;
    final List<Driver> drivers = new ArrayList<>();
    private final Path directory;
    private final List<Request> opened = new ArrayList<>();
    private final JwtIssuer issuer = new JwtIssuer();
    private final ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> renewing;
    private String currentUser = USER;
    private boolean renewsToken = true;

    Testbed(Path directory, Topology topology, Credential credential) throws IOException, GeneralSecurityException {
        this.directory = directory;
        certificates = new Certificates(directory);
        Map<String, String> settings = new HashMap<>(certificates.nodeSettings());
        settings.putAll(issuer.settings(directory.resolve("jwks.json")));
        MasterKeyFile.add(directory.resolve("master.key"));
        settings.put("secrets.key-file", directory.resolve("master.key").toString());
        cluster = Cluster.start(3, settings);
        network = new ClientNetwork(topology, cluster.nodes(), directory);
        StoreClientBuilder builder = StoreClient.builder()
                .endpoints(cluster.endpoints())
                .authorities(certificates.file("ca.pem"))
                .serverName("localhost")
                .timeout(Duration.ofSeconds(30));
        try (StoreClient anonymous = builder.build()) {
            builder.token(anonymous
                    .access()
                    .tokens()
                    .create("admin", "administrator")
                    .join()
                    .secret());
        }
        admin = builder.build();
        enforceAccessControl(admin.access());
        renew();
        long interval = Certificates.LIFE.toMillis() / 2;
        renewing = renewals.scheduleWithFixedDelay(this::renew, interval, interval, TimeUnit.MILLISECONDS);
        Map<String, String> environment = new HashMap<>(certificates.driverEnvironment());
        environment.put("STORE_ENDPOINTS", network.endpoints());
        if (credential == Credential.TOKEN) {
            environment.put("STORE_TOKEN", "@" + directory.resolve("token"));
        }
        for (String name :
                System.getProperty("store.clients", "asyncio,go,java,python").split(",", -1)) {
            Driver driver = new Driver(name, directory, network.launcher(), environment);
            drivers.add(driver);
            Request first = driver.send("get", PREFIX);
            Await.until(Duration.ofMinutes(10), "the build of the driver " + name, () -> {
                driver.requireRunning();
                return first.isDone();
            });
        }
    }

    private synchronized void renew() {
        certificates.renew();
        if (renewsToken) {
            useToken(currentUser, Certificates.LIFE);
        }
    }

    private static void enforceAccessControl(AccessClient access) {
        // The harness manages the members without a token.
        access.roles()
                .create("harness", Grant.of(Kind.CLUSTER, Action.READ, Action.MANAGE))
                .join();
        access.users().createWithoutPassword("anonymous", "harness").join();
        Keys names = Keys.prefix(PREFIX);
        access.roles()
                .create(
                        USER,
                        Grant.of(Kind.KEYS, Action.READ, Action.WRITE).on(names),
                        Grant.of(Kind.SERVICES, Action.READ, Action.WRITE).on(names),
                        Grant.of(Kind.LOCKS, Action.READ, Action.WRITE).on(names),
                        Grant.of(Kind.CONFIGURATION, Action.READ, Action.REVEAL).on(names),
                        Grant.of(Kind.CONFIGURATION, Action.READ).on(Keys.prefix("store.traffic/" + PREFIX)))
                .join();
        access.users().createWithoutPassword(USER, USER).join();
        access.mode(Mode.ENFORCE).join();
    }

    /** Sends a request to all drivers at once. Each replaces {@code CLIENT} in the arguments with its name. */
    List<Request> send(Object... words) {
        return drivers.stream()
                .map(driver -> driver.send(Stream.of(words)
                        .map(word -> word.toString().replace("CLIENT", driver.toString()))
                        .toArray()))
                .toList();
    }

    /** Opens a resource in all drivers, until {@link #reset}. */
    List<Request> open(Object... words) {
        List<Request> requests = send(words);
        opened.addAll(requests);
        requests.forEach(Request::result);
        return requests;
    }

    /** Subscribes all drivers to the entry that {@link #publish} writes, with their names as their identities. */
    List<Request> subscribe(String group) {
        return open("config", group, "entry", "CLIENT", caches(group).resolve("CLIENT"));
    }

    /** The directory that contains each driver's cache for this group. */
    Path caches(String group) {
        return directory.resolve(group);
    }

    /** Publishes a version, and returns the event with which a driver applies it. */
    String publish(String group, String content) {
        long version = admin.config()
                .publish(Draft.of(group + "/entry", content))
                .join()
                .first()
                .version();
        return "applied " + version + " " + content;
    }

    /** Waits until the rollout status shows a rejection by the driver, and the version that it still runs. */
    void awaitRejection(String entry, Driver driver, long running) {
        Await.until(
                Request.TIMEOUT,
                "the rejection by " + driver,
                () -> admin.config().receipts(entry).join().subscribers().stream()
                        .anyMatch(one -> one.id().equals(driver.toString())
                                && one.running() == running
                                && !one.failure().isEmpty()));
    }

    /** Puts a key, and returns the event with which a driver's watch reports it. */
    String put(String key, String value) {
        return "put " + key + " " + admin.kv().put(key, value).join().revision();
    }

    /** Registers an instance that needs no heartbeats. */
    void register(String service, String id, int weight) {
        admin.services()
                .register(Registration.of(service, "admin", id)
                        .address("127.0.0.1")
                        .port("http", 80)
                        .weight(weight)
                        .persistent())
                .join();
    }

    /** The event that lists one instance for each driver, and these others. */
    String instances(String... others) {
        return Stream.concat(drivers.stream().map(Driver::toString), Stream.of(others))
                .sorted()
                .collect(Collectors.joining(" ", "instances ", ""));
    }

    Optional<Entry> stored(String key) {
        return admin.kv().get(key).join().entry();
    }

    List<ServiceInstance> registered(String service) {
        return admin.services()
                .resolve(ServiceQuery.of(service).every().linearizable())
                .join()
                .instances();
    }

    /** Lets each client put its key, and waits until the cluster has applied the writes. No response reaches a client. */
    List<Request> putWithoutResponses(String prefix) {
        proxies().forEach(proxy -> proxy.dropResponsesAfter(20_000));
        List<Request> puts = send("put", prefix + "/CLIENT", "x".repeat(20_000));
        puts.forEach(put -> Await.value(Request.TIMEOUT, put.toString(), () -> stored(prefix + "/" + put.driver())));
        return puts;
    }

    boolean allAreUnauthenticated() {
        return send("get", PREFIX).stream()
                .allMatch(get -> get.response().startsWith("error UNAUTHENTICATED definite"));
    }

    List<FaultProxy> proxies() {
        return network.proxies();
    }

    /** Makes all clients connect to this member, so that its failure affects them. Lasts until {@link #heal}. */
    void allowOnly(Node member) {
        FaultProxy allowed = network.proxyOf(member);
        proxies().stream().filter(proxy -> proxy != allowed).forEach(FaultProxy::refuse);
    }

    void disconnect() {
        proxies().forEach(FaultProxy::refuse);
    }

    /** Replaces the drivers' token with one that expires after this time, and is not renewed until {@link #heal}. */
    synchronized void useTokenFor(Duration life) {
        renewsToken = false;
        useToken(USER, life);
    }

    /** Replaces the drivers' token with that of a user who has one more role. */
    void changeUser(String other) {
        admin.access().users().createWithoutPassword(other, USER, "harness").join();
        useUser(other);
    }

    /** Gives the drivers tokens of this user, which are renewed in time. */
    synchronized void useUser(String user) {
        renewsToken = true;
        useToken(user, Certificates.LIFE);
    }

    private void useToken(String user, Duration life) {
        try {
            Path written = Files.writeString(directory.resolve("token.new"), issuer.token(user, life) + "\n");
            Files.move(written, directory.resolve("token"), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | GeneralSecurityException e) {
            throw new HarnessException("cannot write the token", e);
        }
        if (!user.equals(currentUser)) {
            currentUser = user;
            // The previous token is still valid, so the clients use it until they next read the file.
            Await.sleep(Duration.ofMillis(1_100));
        }
    }

    /** Removes the faults of the proxies and of the token. */
    void heal() {
        useUser(USER);
        proxies().forEach(FaultProxy::heal);
    }

    /** Starts or resumes the members that are down. */
    void recoverMembers() {
        for (Node node : cluster.nodes()) {
            if (!node.isRunning()) {
                node.start();
            } else if (node.isPaused()) {
                node.resume();
            }
        }
        cluster.awaitReady(Await.TIMEOUT);
    }

    /** Undoes a scenario's faults, and closes its resources. */
    void reset() {
        heal();
        recoverMembers();
        opened.forEach(Request::close);
        opened.clear();
    }

    @Override
    public void close() {
        try (cluster;
                network;
                admin) {
            assertAll(drivers.stream().map(driver -> driver::stop));
            assertThat(renewing).as("the renewal of the credentials").isNotDone();
        } finally {
            renewals.shutdownNow();
        }
    }
}
