package dev.store.server.mesh.subscriptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.TextFormat;
import dev.store.api.Limits;
import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.v1.SubscriptionCommand;
import dev.store.api.v1.TrafficExplainRequest;
import dev.store.api.v1.TrafficExplainResponse;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficSubscriberGroup;
import dev.store.api.v1.TrafficSubscribersRequest;
import dev.store.api.v1.TrafficSubscribersResponse;
import dev.store.api.v1.TrafficSupport;
import dev.store.api.v1.TrafficVersion;
import dev.store.api.v1.TrafficWatchRequest;
import dev.store.server.testing.SharedCluster;
import dev.store.server.testing.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the reduced policy that the Python and Go clients subscribe to, and the list of a service's subscribers. */
@Timeout(120)
@Tag("slow")
class PolicySubscribersTest {
    @RegisterExtension
    static final SharedCluster CLUSTER = SharedCluster.withNamespacePerTest(3);

    private static final String POLICY = """
            timeout: 1s
            slowStart: 1m
            idleTimeout: 1m
            failoverZones: [z2]
            subsets: {stable: {version: 1}, canary: {version: 2}}
            routes:
              - {match: {headers: {x-canary: yes}}, target: {subset: canary}}
              - targets: [{subset: stable, weight: 100}, {subset: canary, weight: 0}]
            """;

    private final List<SubscribeCall> calls = new ArrayList<>();

    @AfterEach
    void disconnect() {
        calls.forEach(SubscribeCall::close);
    }

    private static void publish(String service, String policy) {
        try (StoreClient client = StoreClient.builder()
                .endpoints(CLUSTER.get().node(0).clientEndpoint())
                .timeout(Duration.ofSeconds(30))
                .build()) {
            client.namespace(CLUSTER.namespace())
                    .config()
                    .publish(Draft.of("store.traffic/" + service, policy).as(ConfigFormat.YAML))
                    .join();
        }
    }

    private static TrafficGrpc.TrafficBlockingStub traffic() {
        return TrafficGrpc.newBlockingStub(CLUSTER.get().node(0).channel());
    }

    private static SubscriptionCommand.Builder instances(String service) {
        return SubscribeCall.service(1, CLUSTER.namespace(), service);
    }

    private static SubscriptionCommand.Builder policy(String service, boolean defaultRouteOnly) {
        return SubscribeCall.command(2)
                .setTraffic(TrafficWatchRequest.newBuilder()
                        .setNamespace(CLUSTER.namespace())
                        .addServices(service)
                        .setDefaultRouteOnly(defaultRouteOnly));
    }

    private SubscribeCall connect(int member, SubscriptionCommand.Builder... commands) throws InterruptedException {
        SubscribeCall call = new SubscribeCall(CLUSTER.get().node(member).channel());
        calls.add(call);
        call.send(commands);
        for (SubscriptionCommand.Builder command : commands) {
            assertThat(call.of(command.getId()).take().hasError()).isFalse();
        }
        return call;
    }

    private static TrafficSubscribersResponse subscribers() {
        return traffic()
                .subscribers(TrafficSubscribersRequest.newBuilder()
                        .setNamespace(CLUSTER.namespace())
                        .addServices("shop")
                        .build());
    }

    @Test
    void theReducedPolicyHasOnlyTheTargetsOfACallWithoutAttributes() throws Exception {
        SubscribeCall reduced = connect(0, policy("shop", true));
        SubscribeCall whole = connect(0, policy("shop", false));

        publish("shop", POLICY);

        TrafficVersion version = reduced.of(2).take().getTraffic().getPolicies(0);
        assertThat(version.getPolicy()).isEqualTo(TextFormat.parse("""
                service: 'shop' failover_zones: 'z2' slow_start_ms: 60000 subsets {name: 'stable' version: '1'}
                routes {targets {subset: 'stable' weight: 100}}
                """, TrafficPolicy.class));
        assertThat(whole.of(2).take().getTraffic().getPolicies(0).getPolicy().getRoutesCount())
                .isEqualTo(2);
    }

    @Test
    void theSubscribersOfAllMembersAreGroupedByWhatTheyApply() throws Exception {
        publish("web", "routes: [{target: {service: shop}}]");
        for (int i = 0; i < Limits.TRAFFIC_NAMED_SUBSCRIBERS + 2; i++) {
            connect(i % 3, instances("shop"));
        }
        connect(1, instances("shop"), policy("unrelated", true));
        connect(1, instances("shop"), policy("shop", true));
        connect(0, instances("shop"), policy("web", true));
        connect(2, instances("shop"), policy("shop", false));
        connect(2, instances("unrelated"), policy("shop", false));

        TestCluster.await("all members have responded", () -> subscribers().getSilentMembersCount() == 0);
        List<TrafficSubscriberGroup> groups = subscribers().getGroupsList();

        assertThat(groups)
                .extracting(
                        TrafficSubscriberGroup::getSupport,
                        TrafficSubscriberGroup::getCount,
                        TrafficSubscriberGroup::getSubscribersCount)
                .containsExactly(
                        tuple(TrafficSupport.TRAFFIC_SUPPORT_NONE, 23, 20),
                        tuple(TrafficSupport.TRAFFIC_SUPPORT_DEFAULT_ROUTE, 2, 2),
                        tuple(TrafficSupport.TRAFFIC_SUPPORT_ROUTES, 1, 1));
        assertThat(groups.get(0).getSubscribers(0).getUserAgent()).contains("grpc-java");
        assertThat(groups.get(0).getSubscribers(0).getAddress()).isEqualTo("127.0.0.1");
        disconnect();
        TestCluster.await("the clients are gone", () -> subscribers().getGroupsCount() == 0);
    }

    @Test
    void explainListsTheFieldsThatClientsIgnore() {
        TrafficExplainRequest.Builder request = TrafficExplainRequest.newBuilder()
                .setNamespace(CLUSTER.namespace())
                .setService("shop");

        TrafficExplainResponse rich =
                traffic().explain(request.setPolicy(POLICY).build());
        TrafficExplainResponse plain = traffic()
                .explain(request.setPolicy("routes: [{target: {port: admin}}]").build());

        assertThat(rich.getIgnoredWithDefaultRouteList()).containsExactly("matches", "timeout", "idleTimeout");
        assertThat(rich.getIgnoredWithRoutesList()).containsExactly("idleTimeout");
        assertThat(plain.getIgnoredWithDefaultRouteList()).isEmpty();
    }
}
