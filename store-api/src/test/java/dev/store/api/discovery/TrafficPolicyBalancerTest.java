package dev.store.api.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.TrafficBreaker;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRetry;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficRules;
import dev.store.api.v1.TrafficSubset;
import dev.store.api.v1.TrafficTarget;
import dev.store.api.v1.TrafficValueMatch;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests calls through a {@link ServiceBalancer} with a traffic policy. */
@Timeout(60)
class TrafficPolicyBalancerTest {
    private FakeTrafficMember member;
    private StoreClient client;
    private final List<ServiceBalancer> balancers = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        member = new FakeTrafficMember()
                .with("payments", "1", 81)
                .with("payments", "1", 82)
                .with("payments", "2", 83)
                .with("old-payments", "0", 84);
        client = member.client();
    }

    @AfterEach
    void stop() {
        balancers.forEach(ServiceBalancer::close);
        client.close();
        member.close();
    }

    private ServiceBalancer follow(TrafficPolicy.Builder policy) {
        member.publish(policy);
        ServiceBalancer payments = client.services().balancer("payments", BalancerOptions.DEFAULT);
        balancers.add(payments);
        payments.ready().join();
        return payments;
    }

    static TrafficPolicy.Builder subsets() {
        return TrafficPolicy.newBuilder()
                .addSubsets(TrafficSubset.newBuilder().setName("v1").setVersion("1"))
                .addSubsets(TrafficSubset.newBuilder().setName("v2").setVersion("2"));
    }

    static TrafficTarget.Builder target(String subset, int weight) {
        return TrafficTarget.newBuilder().setSubset(subset).setWeight(weight);
    }

    static TrafficRoute.Builder forBeta() {
        return TrafficRoute.newBuilder()
                .addMatches(TrafficMatch.newBuilder()
                        .addHeaders(TrafficValueMatch.newBuilder()
                                .setName("x-customer")
                                .setExact("beta")))
                .addTargets(target("v2", 100));
    }

    private static String versionCalled(ServiceBalancer payments, DescribedCall call) throws Exception {
        return payments.call(call, attempt -> attempt.instance().version());
    }

    @Test
    void aCallerThatMayNotReadThePolicyIsWarnedAndStillCalls() throws Exception {
        BlockingQueue<String> logged = new LinkedBlockingQueue<>();
        Logger logger = Logger.getLogger(PolicyWatch.class.getName());
        logger.setFilter(record -> logged.add(record.getLevel() + " " + record.getMessage()));
        try {
            member.denyPolicies();

            ServiceBalancer payments = follow(subsets());

            assertThat(logged.take()).startsWith("WARNING").contains("grant read", "store.traffic/payments");
            assertThat(versionCalled(payments, DescribedCall.of("GET", "/"))).isIn("1", "2");
        } finally {
            logger.setFilter(null);
        }
    }

    @Test
    void noPickIsMadeBeforeASlowPolicyHasArrived() {
        member.holdPolicies();
        member.publish(subsets().addRoutes(TrafficRoute.newBuilder().addTargets(target("v2", 100))));
        ServiceBalancer payments = client.services().balancer("payments", BalancerOptions.DEFAULT);
        balancers.add(payments);

        assertThatThrownBy(payments::pick).hasMessageContaining("not loaded yet");

        member.release();
        payments.ready().join();
        assertThat(payments.pick().instance().version()).isEqualTo("2");
    }

    @Test
    void aTargetThatTheCallerMayNotReadLeavesItsCallsToTheOtherTargets() {
        member.denyService("old-payments");

        ServiceBalancer payments = follow(subsets()
                .addRoutes(TrafficRoute.newBuilder()
                        .addTargets(target("v2", 50))
                        .addTargets(target("v1", 0))
                        .addTargets(target("", 50).setService("old-payments"))));

        for (int i = 0; i < 100; i++) {
            assertThat(payments.pick().instance().version()).isEqualTo("2");
        }
    }

    @Test
    void callsGoWhereTheWeightsOfARouteSendThem() throws Exception {
        ServiceBalancer payments = follow(subsets()
                .addRoutes(forBeta())
                .addRoutes(
                        TrafficRoute.newBuilder().addTargets(target("v1", 93)).addTargets(target("v2", 7))));

        int canary = 0;
        for (int i = 0; i < 2_000; i++) {
            canary += versionCalled(payments, DescribedCall.of("GET", "/")).equals("2") ? 1 : 0;
        }

        assertThat(canary / 20.0).isCloseTo(7, within(2.0));
        assertThat(versionCalled(payments, DescribedCall.of("GET", "/").header("X-Customer", "beta")))
                .isEqualTo("2");
        assertThat(payments.pick(DescribedCall.of("GET", "/").header("x-customer", "beta"))
                        .instance()
                        .version())
                .isEqualTo("2");
    }

    @Test
    void aCallIsRetriedOnAnotherInstanceWhenTheFirstIsDown() throws Exception {
        ServiceBalancer payments = follow(TrafficPolicy.newBuilder()
                .setRules(TrafficRules.newBuilder()
                        .setTimeoutMs(10_000)
                        .setRetry(TrafficRetry.newBuilder().setAttempts(2).setBackoffMs(1))));

        List<Integer> statuses = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            statuses.add(payments.call(DescribedCall.of("GET", "/"), attempt -> {
                if (attempt.instance().port() == 82) {
                    throw new ConnectException("refused");
                }
                assertThat(attempt.timeout())
                        .hasValueSatisfying(time -> assertThat(time).isLessThanOrEqualTo(Duration.ofSeconds(10)));
                return attempt.instance().port();
            }));
        }

        assertThat(statuses).hasSize(20).doesNotContain(82).contains(81, 83);
    }

    @Test
    void aRetryableStatusIsRetriedAndTheLastResponseIsReturned() throws Exception {
        ServiceBalancer payments = follow(TrafficPolicy.newBuilder()
                .setRules(TrafficRules.newBuilder()
                        .setRetry(TrafficRetry.newBuilder().setAttempts(3).setBackoffMs(1))));
        List<Integer> attempts = new ArrayList<>();

        int last = payments.call(DescribedCall.of("GET", "/"), attempt -> {
            attempts.add(attempt.number());
            attempt.answered(503);
            return 503;
        });
        payments.call(DescribedCall.of("GET", "/"), attempt -> {
            attempts.add(attempt.number());
            attempt.answered(404);
            return 404;
        });

        assertThat(last).isEqualTo(503);
        assertThat(attempts).containsExactly(1, 2, 3, 1);
    }

    @Test
    void moreCallsThanTheBreakerAllowsAreRefusedAtOnce() {
        ServiceBalancer payments = follow(TrafficPolicy.newBuilder()
                .setBreaker(TrafficBreaker.newBuilder().setMaxRequests(2)));
        ServiceBalancer.Pick first = payments.pick();
        payments.pick();

        assertThatThrownBy(() -> payments.call(ServiceInstance::port))
                .isInstanceOfSatisfying(
                        StoreException.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.OVERLOADED))
                .hasMessageContaining("2 calls");

        first.succeeded();
        assertThat(payments.pick().instance()).isNotNull();
    }

    @Test
    void aPushedPolicyAppliesEvenIfItRoutesToAnotherService() throws Exception {
        ServiceBalancer payments =
                follow(subsets().addRoutes(TrafficRoute.newBuilder().addTargets(target("v1", 100))));
        assertThat(versionCalled(payments, DescribedCall.UNKNOWN)).isEqualTo("1");

        member.publish(subsets()
                .addRoutes(TrafficRoute.newBuilder()
                        .addTargets(TrafficTarget.newBuilder().setService("old-payments"))));

        // No call fails during the switch.
        while (!versionCalled(payments, DescribedCall.UNKNOWN).equals("0")) {
            Thread.onSpinWait();
        }
    }

    @Test
    void instancesThatArriveWhileTheBalancerIsBeingCreatedAreUsed(@TempDir Path cache) {
        // From the second time on, a saved policy lets instances arrive before the constructor returns.
        for (int i = 0; i < 100; i++) {
            try (ServiceBalancer payments =
                    client.services().lastKnown(cache).balancer("payments", BalancerOptions.DEFAULT)) {
                assertThat(payments.ready().join().instances()).hasSize(3);
            }
        }
    }

    @Test
    void withoutARetryRuleOnlyARequestThatWasNotSentGoesToTheOtherInstancesOfItsSubset() {
        ServiceBalancer payments =
                follow(subsets().addRoutes(TrafficRoute.newBuilder().addTargets(target("v1", 100))));
        assertThat(portsTried(payments, "GET", new SocketException("Connection reset")))
                .hasSize(1);
        assertThat(portsTried(
                        payments, "GET", new StoreException(ErrorCode.NOT_READY, "", Map.of(), new ConnectException())))
                .hasSize(1);
        assertThat(portsTried(payments, "POST", new IOException(new ConnectException())))
                .containsExactlyInAnyOrder(81, 82);
    }

    @Test
    void theDefaultRetryConditionsDoNotRepeatAPostWhoseConnectionBroke() {
        ServiceBalancer payments = follow(subsets()
                .setRules(TrafficRules.newBuilder()
                        .setRetry(TrafficRetry.newBuilder().setAttempts(2))));
        assertThat(portsTried(payments, "GET", new SocketException("Connection reset")))
                .hasSize(2);
        assertThat(portsTried(payments, "POST", new SocketException("Connection reset")))
                .hasSize(1);
    }

    private static List<Integer> portsTried(ServiceBalancer payments, String method, Exception failure) {
        List<Integer> ports = new ArrayList<>();
        assertThatThrownBy(() -> payments.call(DescribedCall.of(method, "/"), attempt -> {
                    ports.add(attempt.instance().port());
                    throw failure;
                }))
                .isSameAs(failure);
        return ports;
    }

    @Test
    void aCallWithoutADescriptionIsNotRepeatedByDefaultAfterItsConnectionBroke() {
        ServiceBalancer payments = follow(subsets()
                .setRules(TrafficRules.newBuilder()
                        .setRetry(TrafficRetry.newBuilder().setAttempts(3))));
        List<Integer> ports = new ArrayList<>();

        assertThatThrownBy(() -> payments.call(instance -> {
                    ports.add(instance.port());
                    throw new SocketException("Connection reset");
                }))
                .isInstanceOf(SocketException.class);
        assertThat(ports).hasSize(1);
    }

    @Test
    void aPostIsNotRepeatedIfTheRefusedConnectionWasNotToItsInstance() throws IOException {
        try (ServerSocket alive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            member.with("payments", "3", alive.getLocalPort());
            ServiceBalancer payments = follow(subsets()
                    .addSubsets(TrafficSubset.newBuilder().setName("v3").setVersion("3"))
                    .addRoutes(TrafficRoute.newBuilder().addTargets(target("v3", 100)))
                    .setRules(TrafficRules.newBuilder()
                            .setRetry(TrafficRetry.newBuilder().setAttempts(3))));

            assertThat(portsTried(payments, "POST", new ConnectException())).containsExactly(alive.getLocalPort());
        }
    }
}
