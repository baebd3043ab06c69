package dev.store.api.client;

import static dev.store.server.testing.TestCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.store.api.access.Mode;
import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockSpec;
import dev.store.api.locks.LockState;
import dev.store.network.TcpProxy;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests that an application behind one address keeps its lock, its place in a queue and its watch through routine changes. */
@Timeout(120)
@Order(1) // Its long waits would otherwise come last.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class RoutineChangesTest {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    @TempDir
    Path directory;

    /** Holds a lock, is the first of two waiters for another one, and watches a key. */
    private static final class Application {
        private final List<Long> events = new CopyOnWriteArrayList<>();
        private final StoreClient other;
        private final HeldLock held;
        private final HeldLock blocker;
        private final CompletableFuture<HeldLock> waiting;

        Application(StoreClient client, StoreClient other) {
            this.other = other;
            held = client.locks().lock(LockSpec.exclusive("held").ttl(TTL)).join();
            blocker = other.locks().lock("queue").join();
            waiting = client.locks()
                    .lock(LockSpec.exclusive("queue").owner("first").ttl(TTL));
            await("the first waiter", () -> waiters().size() == 1);
            var _ = other.locks().lock(LockSpec.exclusive("queue").owner("second"));
            await("the second waiter", () -> waiters().size() == 2);
            long start = other.kv().put("start", "").join().revision();
            client.watch().prefix("k").from(start).start(batch -> events.add(batch.revision()));
        }

        private List<String> waiters() {
            return other.locks().describe("queue").join().waiters().stream()
                    .map(LockState.Waiter::owner)
                    .toList();
        }

        void assertUnharmedUntil(Instant end) {
            long revision = other.kv().put("k", "v").join().revision();
            await(
                    "the event and the time",
                    () -> events.contains(revision) && Instant.now().isAfter(end));
            assertThat(held.lost()).isNotDone();
            assertThat(events).containsExactly(revision);
            assertThat(waiters()).containsExactly("first", "second");
            blocker.close();
            assertThat(waiting).succeedsWithin(TIMEOUT);
        }
    }

    private static int port(Node node) {
        return URI.create("//" + node.clientEndpoint()).getPort();
    }

    @Test
    void theBalancerChoosesAHungMemberSeveralTimes() throws IOException {
        try (TestCluster cluster = TestCluster.start(directory, 1, Map.of());
                TcpProxy balancer = TcpProxy.to(port(cluster.node(0)));
                StoreClient other = cluster.node(0).connect();
                StoreClient client = StoreClient.connect(balancer.endpoint()).timeout(TIMEOUT)) {
            Application application = new Application(client, other);

            balancer.silenceNext(3);
            balancer.silence();

            application.assertUnharmedUntil(Instant.now().plus(TTL));
        }
    }

    @Test
    void theMemberBehindTheBalancerIsCutOffFromTheOthers() throws IOException {
        try (TestCluster cluster = TestCluster.startBehindProxies(directory, 3)) {
            Node alone = cluster.follower();
            try (TcpProxy balancer = TcpProxy.to(port(alone));
                    StoreClient other = cluster.leader().connect();
                    StoreClient client =
                            StoreClient.connect(balancer.endpoint()).timeout(TIMEOUT)) {
                Application application = new Application(client, other);

                balancer.redirect(port(cluster.leader()));
                cluster.cutOff(alone, true);

                assertThat(client.kv().get("a").join().utf8()).isEmpty();
                application.assertUnharmedUntil(Instant.now().plus(TTL));
            } finally {
                cluster.cutOff(alone, false);
            }
        }
    }

    private StoreClientBuilder secured(Node node) {
        return StoreClient.builder()
                .endpoints(node.clientEndpoint())
                .authorities(directory.resolve("ca.crt"))
                .timeout(TIMEOUT);
    }

    @Test
    void theCertificateOfAnIdleClientIsRenewed() throws IOException {
        TestCa ca = new TestCa(directory, "ca");
        ca.write("node", "CN=node", List.of("n1.member.store"));
        try (TestCluster cluster = TestCluster.start(directory, 1, ca.settings("node", "require"));
                StoreClient other = secured(cluster.node(0)).build()) {
            other.access().users().createWithoutPassword("app", "writer").join();
            Instant expiry = Instant.now().plusSeconds(15);
            ca.write("app", ca.issue("CN=app", builder -> builder.notAfter(expiry)));
            try (StoreClient client = secured(cluster.node(0))
                    .certificate(directory.resolve("app.crt"), directory.resolve("app.key"))
                    .build()) {
                Application application = new Application(client, other);

                ca.write("app", ca.issue("CN=app", builder -> builder));

                application.assertUnharmedUntil(expiry.plusSeconds(3));
            }
        }
    }

    @Test
    void anExpiredCertificateIsNamedAndItsLateRenewalIsUsed() throws IOException {
        TestCa ca = new TestCa(directory, "ca");
        ca.write("node", "CN=node", List.of("n1.member.store"));
        try (TestCluster cluster = TestCluster.start(directory, 1, ca.settings("node", "require"));
                StoreClient other = secured(cluster.node(0)).build()) {
            other.access().users().createWithoutPassword("app", "writer").join();
            Instant expiry = Instant.now().plusSeconds(5);
            ca.write("app", ca.issue("CN=app", builder -> builder.notAfter(expiry)));
            try (StoreClient client = secured(cluster.node(0))
                    .certificate(directory.resolve("app.crt"), directory.resolve("app.key"))
                    .failFast()
                    .build()) {
                await(
                        "the expiry",
                        () -> catchThrowable(client.kv().get("a")::join) != null
                                && Instant.now().isAfter(expiry));

                assertThat(catchThrowable(client.kv().get("a")::join))
                        .hasMessageContaining("client certificate")
                        .hasMessageContaining("expired at");
                ca.write("app", ca.issue("CN=app", builder -> builder));
                assertThat(client.kv().get("a").join().utf8()).isEmpty();
            }
        }
    }

    @Test
    void aClientThatDoesNotWatchItsFilesIsDisconnectedBeforeItsCertificateExpires() throws Exception {
        TestCa ca = new TestCa(directory, "ca");
        ca.write("node", "CN=node", List.of("n1.member.store"));
        try (TestCluster cluster = TestCluster.start(directory, 1, ca.settings("node", "require"))) {
            Instant expiry = Instant.now().plusSeconds(12).truncatedTo(ChronoUnit.SECONDS);
            ca.write("app", ca.issue("CN=app", builder -> builder.notAfter(expiry)));
            ChannelCredentials credentials = TlsChannelCredentials.newBuilder()
                    .trustManager(directory.resolve("ca.crt").toFile())
                    .keyManager(
                            directory.resolve("app.crt").toFile(),
                            directory.resolve("app.key").toFile())
                    .build();
            ManagedChannel channel = Grpc.newChannelBuilder(cluster.node(0).clientEndpoint(), credentials)
                    .build();
            try {
                var stream = HealthGrpc.newBlockingStub(channel).watch(HealthCheckRequest.getDefaultInstance());
                assertThat(stream.next().getStatus()).isEqualTo(ServingStatus.SERVING);

                await("the GOAWAY", () -> channel.getState(false) == ConnectivityState.IDLE);

                assertThat(Instant.now()).isBefore(expiry);
                assertThat(Status.fromThrowable(catchThrowable(stream::next)).getCode())
                        .isEqualTo(Status.Code.UNAVAILABLE);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void aWaiterOutlastsATokenThatIsReplacedLate() throws IOException {
        try (TestCluster cluster = TestCluster.start(directory, 1, Map.of());
                TcpProxy balancer = TcpProxy.to(port(cluster.node(0)));
                StoreClient anonymous = cluster.node(0).connect();
                StoreClient other = StoreClient.builder()
                        .endpoints(cluster.node(0).clientEndpoint())
                        .token(token(anonymous, "root", "administrator"))
                        .timeout(TIMEOUT)
                        .build()) {
            Path file = Files.writeString(directory.resolve("token"), token(other, "first", "writer"));
            other.access().mode(Mode.ENFORCE).join();
            try (StoreClient client = StoreClient.builder()
                    .endpoints(balancer.endpoint())
                    .tokenFile(file)
                    .timeout(TIMEOUT)
                    .build()) {
                Application application = new Application(client, other);
                Instant established = Instant.now().plusSeconds(2);
                await("a wait of some length", () -> Instant.now().isAfter(established));

                other.access().tokens().revoke("first").join();
                balancer.drop();
                Instant late = Instant.now().plusSeconds(1);
                await("a late replacement", () -> Instant.now().isAfter(late));
                Files.writeString(file, token(other, "second", "writer"));

                application.assertUnharmedUntil(late.plusSeconds(3));
            }
        }
    }

    private static String token(StoreClient client, String name, String role) {
        return client.access().tokens().create(name, role).join().secret();
    }

    @Test
    void whatTheClientGaveUpDuringAnOutageIsReleased() throws IOException {
        try (TestCluster cluster = TestCluster.start(directory, 1, Map.of());
                TcpProxy balancer = TcpProxy.to(port(cluster.node(0)));
                StoreClient other = cluster.node(0).connect();
                StoreClient client = StoreClient.connect(balancer.endpoint()).timeout(Duration.ofSeconds(3))) {
            HeldLock lock = client.locks()
                    .lock(LockSpec.exclusive("l").ttl(Duration.ofSeconds(5)))
                    .join();
            RegisteredInstance instance = client.services()
                    .register(Registration.of("s", "h", "1").address("10.0.0.1").ttl(Duration.ofHours(1)))
                    .join();
            // Stands for a new leader, which restarts the TTL.
            Lease prolonged = other.leases().keepAlive(lock.leaseId()).join();

            balancer.refuse(true);
            balancer.drop();
            assertThat(catchThrowable(instance::close)).isNotNull();
            lock.lost().join();
            balancer.refuse(false);

            assertThat(other.locks().tryLock("l", Duration.ofSeconds(30)).join())
                    .isPresent();
            prolonged.letGo();
            await(
                    "the removal",
                    () -> other.services()
                            .resolve(ServiceQuery.of("s"))
                            .join()
                            .instances()
                            .isEmpty());
        }
    }
}
