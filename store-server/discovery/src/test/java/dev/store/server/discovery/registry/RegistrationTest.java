package dev.store.server.discovery.registry;

import static dev.store.api.v1.HealthStatus.HEALTH_STATUS_CRITICAL;
import static dev.store.api.v1.HealthStatus.HEALTH_STATUS_PASSING;
import static dev.store.api.v1.HeartbeatOutcome.HEARTBEAT_OUTCOME_ALIVE;
import static dev.store.api.v1.HeartbeatOutcome.HEARTBEAT_OUTCOME_REPLACED;
import static dev.store.server.testing.DiscoveryCalls.beat;
import static dev.store.server.testing.DiscoveryCalls.ephemeral;
import static dev.store.server.testing.DiscoveryCalls.every;
import static dev.store.server.testing.DiscoveryCalls.failure;
import static dev.store.server.testing.DiscoveryCalls.ids;
import static dev.store.server.testing.DiscoveryCalls.only;
import static dev.store.server.testing.DiscoveryCalls.persistent;
import static dev.store.server.testing.DiscoveryCalls.ref;
import static dev.store.server.testing.DiscoveryCalls.register;
import static dev.store.server.testing.DiscoveryCalls.report;
import static dev.store.server.testing.DiscoveryCalls.reported;
import static dev.store.server.testing.DiscoveryCalls.resolve;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.Health;
import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.discovery.ServiceState;
import dev.store.api.discovery.ServicesClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.RegisterRequest;
import dev.store.network.TcpProxy;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.discovery.view.LiveInstances;
import dev.store.server.testing.DiscoveryCalls;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that an instance belongs to the process that registered it last, and that the client re-registers its latest
 * definition.
 */
@Timeout(60)
class RegistrationTest {
    private static TestCluster cluster;
    private static Node member;
    private static StoreClient store;
    private static StoreClient other;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = TestCluster.start(directory, 1, Map.of());
        member = cluster.node(0);
        store = member.connect();
        other = member.connect();
    }

    @AfterAll
    static void stop() {
        store.close();
        other.close();
        cluster.close();
    }

    private static String service(TestInfo test) {
        return test.getTestMethod().orElseThrow().getName();
    }

    private static Registration registration(String service) {
        return Registration.of(service, "h", "1").address("10.0.0.1").reportedCheck("ready");
    }

    private static List<ServiceInstance> instances(String service) {
        return other.services()
                .resolve(ServiceQuery.of(service).every().linearizable())
                .join()
                .instances();
    }

    @Test
    void removedInstanceIsRegisteredAgainWithItsLatestState(TestInfo test) {
        String service = service(test);
        ServicesClient services = store.services();
        services.register(registration(service).port("http", 80).ttl(Duration.ofSeconds(3)))
                .join();
        RegisteredInstance last = services.register(
                        registration(service).port("http", 81).ttl(Duration.ofSeconds(3)))
                .join();
        last.report("ready", Health.CRITICAL, "starting").join();
        last.report("ready", Health.PASSING, "ready").join();
        services.weight(service, "h", "1", 7).join();

        for (int round = 0; round < 3; round++) {
            long before = instances(service).get(0).revision();
            DiscoveryCalls.deregister(member, service, "h", "1");
            TestCluster.await(
                    "the latest definition",
                    () -> instances(service).stream()
                            .anyMatch(instance -> instance.revision() > before
                                    && instance.port("http") == 81
                                    && instance.weight() == 7
                                    && instance.health() == Health.PASSING));
        }
        last.drain().join();
        DiscoveryCalls.deregister(member, service, "h", "1");
        TestCluster.await("draining", () -> instances(service).stream().anyMatch(ServiceInstance::draining));
        last.close();
        assertThat(instances(service)).isEmpty();
    }

    @Test
    void aCheckReportRegistersARemovedInstanceAgain(TestInfo test) {
        String service = service(test);
        try (RegisteredInstance registered =
                store.services().register(registration(service)).join()) {
            DiscoveryCalls.deregister(member, service, "h", "1");

            registered.report("ready", Health.PASSING, "").join();

            assertThat(instances(service))
                    .singleElement()
                    .satisfies(instance -> assertThat(instance.health()).isEqualTo(Health.PASSING));
        }
    }

    @Test
    void replacingAnInstanceReturnsItsPreviousAddress(TestInfo test) {
        Registration first = registration(service(test)).persistent();

        assertThat(store.services().register(first).join().replacedAddress()).isEmpty();
        assertThat(other.services().register(first).join().replacedAddress()).isEmpty();
        assertThat(store.services().register(first.address("10.0.0.2")).join().replacedAddress())
                .contains("10.0.0.1");
    }

    @Test
    void closingAReplacedRegistrationRemovesNothing(TestInfo test) {
        String service = service(test);
        RegisteredInstance first =
                store.services().register(registration(service)).join();
        RegisteredInstance second =
                store.services().register(registration(service)).join();
        assertThat(first.deregister().join()).isFalse();
        assertThat(instances(service)).hasSize(1);

        RegisteredInstance elsewhere =
                other.services().register(registration(service)).join();
        assertThat(second.deregister().join()).isFalse();
        assertThat(instances(service)).hasSize(1);
        assertThat(elsewhere.deregister().join()).isTrue();
    }

    @Test
    void aCanceledRegistrationIsRolledBackWithoutAffectingLaterOnes(TestInfo test) {
        // On a busy machine, the response can arrive before the cancellation.
        String service = IntStream.range(0, 100)
                .mapToObj(attempt -> service(test) + attempt)
                .filter(name -> store.services().register(registration(name)).cancel(true))
                .findFirst()
                .orElseThrow();
        TestCluster.await("registered and rolled back", () -> {
            ServiceState state = other.services()
                    .resolve(ServiceQuery.of(service).every().linearizable())
                    .join();
            return state.known() && state.instances().isEmpty();
        });

        store.services().register(registration(service)).cancel(true);
        RegisteredInstance later =
                store.services().register(registration(service)).join();
        assertThat(store.services().deregister(service, "h", "unknown").join()).isFalse();
        assertThat(instances(service)).hasSize(1);
        later.letGo();
        RegisteredInstance last =
                store.services().register(registration(service)).join();
        assertThat(last.deregister().join()).isTrue();
    }

    @Test
    void aCanceledRegistrationIsRolledBackEvenWithoutAResponse(TestInfo test) throws IOException {
        String service = service(test);
        String endpoint = member.clientEndpoint();
        try (TcpProxy door = TcpProxy.to(Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1)));
                StoreClient far = StoreClient.builder()
                        .endpoints(door.endpoint())
                        .timeout(Duration.ofMillis(500))
                        .build()) {
            TestCluster.await(
                    "connected",
                    () -> far.kv()
                            .get("k")
                            .handle((response, failure) -> failure == null)
                            .join());
            door.hang(true);
            CompletableFuture<?> pending =
                    far.services().register(registration(service).persistent());
            pending.cancel(true);
            // Calls fail in order, so the registration has timed out by the time this one fails.
            assertThat(far.services().deregister(service, "h", "1")).failsWithin(Duration.ofSeconds(10));

            door.hang(false);

            TestCluster.await("registered and rolled back", () -> {
                ServiceState state = other.services()
                        .resolve(ServiceQuery.of(service).every().linearizable())
                        .join();
                return state.known() && state.instances().isEmpty();
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "mine"})
    void aRegistrationThatArrivesAfterItsRollbackIsRejected(String registration, TestInfo test) {
        String service = service(test);
        OperationId.Builder operation = OperationId.newBuilder().setClientId(77L + registration.length());
        assertThat(member.discovery()
                        .deregister(DeregisterRequest.newBuilder()
                                .setRef(ref(service, "h", "1").toBuilder().setRegistration(registration))
                                .setOperation(operation.setSequence(2).setAcknowledgedBelow(2))
                                .build())
                        .getFound())
                .isFalse();

        RegisterRequest late = RegisterRequest.newBuilder()
                .setInstance(persistent(service, "h", "1"))
                .setRegistration(registration)
                .setOperation(operation.setSequence(1).setAcknowledgedBelow(1))
                .build();

        assertThat(failure(() -> member.discovery().register(late)).code()).isEqualTo(ErrorCode.STALE_OPERATION);
        assertThat(instances(service)).isEmpty();
    }

    @Test
    void callsThatNameARegistrationLeaveTheInstanceOfAnotherAlone(TestInfo test) {
        String service = service(test);
        Instance instance =
                ephemeral(service, "h", "1", 60_000).addChecks(reported("c")).build();
        register("a", instance);
        InstanceRef a = ref(service, "h", "1").toBuilder().setRegistration("a").build();
        InstanceRef b = a.toBuilder().setRegistration("b").build();
        report(member, a, "c", HEALTH_STATUS_PASSING, "fine");
        register("a", instance);
        assertThat(only(every(member, service)).getStatus())
                .as("the same process keeps its results")
                .isEqualTo(HEALTH_STATUS_PASSING);

        register("b", instance);

        assertThat(only(every(member, service)).getStatus())
                .as("another process has none yet")
                .isEqualTo(HEALTH_STATUS_CRITICAL);
        assertThat(beat(member, a, b, ref(service, "h", "1")))
                .containsExactly(HEARTBEAT_OUTCOME_REPLACED, HEARTBEAT_OUTCOME_ALIVE, HEARTBEAT_OUTCOME_ALIVE);
        assertThat(failure(() -> report(member, a, "c", HEALTH_STATUS_PASSING, ""))
                        .code())
                .isEqualTo(ErrorCode.INSTANCE_NOT_FOUND);
        assertThat(deregister(a)).isFalse();
        assertThat(deregister(b)).isTrue();
        assertThat(deregister(b)).isFalse();
    }

    private static void register(String registration, Instance instance) {
        var _ = member.discovery()
                .register(RegisterRequest.newBuilder()
                        .setInstance(instance)
                        .setRegistration(registration)
                        .build());
    }

    private static boolean deregister(InstanceRef ref) {
        return member.discovery()
                .deregister(DeregisterRequest.newBuilder().setRef(ref).build())
                .getFound();
    }

    @Test
    void instancesThatAreStartingAreNoFailureAndAreNotCalled(TestInfo test) {
        String service = service(test);
        for (int i = 0; i < 7; i++) {
            DiscoveryCalls.register(member, persistent(service, "h", "" + i).addChecks(reported("ready")));
        }
        assertThat(resolve(member, service).getInstancesList()).isEmpty();
        report(member, ref(service, "h", "0"), "ready", HEALTH_STATUS_PASSING, "");
        report(member, ref(service, "h", "1"), "ready", HEALTH_STATUS_PASSING, "");
        report(member, ref(service, "h", "2"), "ready", HEALTH_STATUS_CRITICAL, "not yet");

        assertThat(resolve(member, service).getProtected()).isFalse();
        assertThat(ids(resolve(member, service))).containsExactly("h/0", "h/1");

        report(member, ref(service, "h", "0"), "ready", HEALTH_STATUS_CRITICAL, "down");
        report(member, ref(service, "h", "1"), "ready", HEALTH_STATUS_CRITICAL, "down");
        assertThat(resolve(member, service).getProtected()).isTrue();
        assertThat(ids(resolve(member, service))).containsExactly("h/0", "h/1");
    }

    @Test
    void aWeightOfZeroIsRejectedWithAHint(TestInfo test) {
        String service = service(test);
        DiscoveryCalls.register(member, persistent(service, "h", "1"));
        assertThatThrownBy(() -> store.services().weight(service, "h", "1", 0).join())
                .hasMessageContaining("weight: 0 (expected: 1 to 6553500; drain keeps callers away)");
    }

    @Test
    void instanceWithHeartbeatsIsRemovedOnlyIfConfigured() {
        Instance.Builder instance = ephemeral("s", "h", "1", 1_000);
        assertThat(InstanceReaper.removedAfterMs(live(instance, 7))).isZero();
        assertThat(InstanceReaper.removedAfterMs(live(instance, 0))).isEqualTo(60_000);
        assertThat(InstanceReaper.removedAfterMs(live(instance.setDeregisterAfterMs(2_000), 7)))
                .isEqualTo(2_000);
        assertThat(InstanceReaper.removedAfterMs(live(persistent("s", "h", "1"), 0)))
                .isZero();
    }

    private static LiveInstance live(Instance.Builder instance, long lease) {
        return LiveInstances.passing(instance.build(), lease);
    }
}
