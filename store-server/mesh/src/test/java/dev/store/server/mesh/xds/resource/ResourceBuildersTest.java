package dev.store.server.mesh.xds.resource;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.JsonFormat;
import dev.store.api.v1.Balancing;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRateLimit;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.mesh.policy.PolicyWarnings;
import dev.store.server.mesh.xds.EnvoyRules;
import dev.store.server.mesh.xds.ResourceText;
import dev.store.server.mesh.xds.sidecar.OutboundListenerBuilder;
import dev.store.server.mesh.xds.sidecar.SidecarScope;
import dev.store.server.mesh.xds.v3.ClusterLoadAssignment;
import dev.store.server.mesh.xds.v3.LocalityLbEndpoints;
import dev.store.server.mesh.xds.v3.Node;
import dev.store.server.mesh.xds.v3.Route;
import dev.store.server.mesh.xds.v3.TokenBucket;
import dev.store.server.mesh.xds.v3.VirtualHost;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the xDS resources that are built from services and traffic policies. */
class ResourceBuildersTest {
    private static final InstanceTls NO_CA = new InstanceTls("none");
    private static final NodeInfo GRPC = new NodeInfo("default", "eu", "a", false, false, false, EnvoyTraits.UNKNOWN);
    private static final NodeInfo PROXY = new NodeInfo("default", "eu", "a", true, false, false, EnvoyTraits.UNKNOWN);

    private static final String POLICY = """
            {"service": "shop", "balancing": "BALANCING_CONSISTENT_HASH", "hash_header": "user",
             "subsets": [{"name": "v2", "version": "2"}],
             "routes": [
               {"name": "moved", "matches": [{"path": "/old"}], "redirect": {"host": "new", "path": "/", "status": 308}},
               {"name": "search", "matches": [{"path_prefix": "/s", "methods": ["GET"], "query": [{"name": "q"}]},
                                              {"path_regex": "/x.*", "hosts": ["*.example.com"]}],
                "rewrite": {"path": "/search", "host": "inner"}, "mirror": {"subset": "v2", "percent": 10},
                "request_headers": {"set": {"a": "1"}, "remove": ["b"]}, "response_headers": {"add": {"c": "2"}}},
               {"name": "canary", "matches": [{"headers": [{"name": "Beta", "exact": "yes"}, {"name": "Old", "present": false}]}],
                "targets": [{"subset": "v2", "weight": 5}, {"service": "other", "weight": 95}],
                "rules": {"timeout_ms": 500, "fault": {"delay_percent": 1, "delay_ms": 5, "abort_percent": 2, "abort_status": 503},
                          "rate_limit": {"requests": 10}}}],
             "rules": {"retry": {"attempts": 3, "on": ["unavailable", "503", "reset"], "budget_percent": 10}},
             "breaker": {"max_connections": 9, "max_requests": 8, "max_pending": 7},
             "ejection": {"after_failures": 2, "time_ms": 1000, "max_percent": 30}, "slow_start_ms": 30000}
            """;

    private static TrafficPolicy policy(String json) throws Exception {
        TrafficPolicy.Builder policy = TrafficPolicy.newBuilder();
        JsonFormat.parser().merge(json, policy);
        return policy.build();
    }

    private static InstanceState instance(String address, String zone, int weight) {
        return InstanceState.newBuilder()
                .setStatus(HealthStatus.HEALTH_STATUS_PASSING)
                .setInstance(Instance.newBuilder()
                        .setAddress(address)
                        .setZone(zone)
                        .setRegion(zone.equals("a") || zone.equals("b") ? "eu" : "us")
                        .setWeight(weight)
                        .addPorts(Port.newBuilder().setNumber(80))
                        .addPorts(Port.newBuilder().setNumber(90).setProtocol("grpc")))
                .build();
    }

    private static ResolvedService service(InstanceState... instances) {
        return new ResolvedService(
                "shop", 7, ServicePolicy.getDefaultInstance(), 30, false, List.of(instances), List.of(instances));
    }

    private static ResourceName name(String written) {
        return Objects.requireNonNull(ResourceName.parse(written, "default"));
    }

    private static ClusterLoadAssignment endpoints(
            NodeInfo nodeInfo, TrafficPolicy policy, InstanceState... instances) {
        ServiceState serviceState = new ServiceState(service(instances), policy);
        return EndpointBuilder.of(name("shop"), serviceState, serviceState, nodeInfo, NO_CA, host -> host);
    }

    @Test
    void everyPolicyFeatureIsValidForEnvoy() throws Exception {
        ServiceState serviceState = new ServiceState(service(instance("10.0.0.1", "a", 0)), policy(POLICY));
        for (NodeInfo nodeInfo : List.of(GRPC, PROXY)) {
            List<Message> result = List.of(
                    ApiListenerBuilder.of(name("shop")),
                    new RouteBuilder(name("shop"), serviceState, nodeInfo).configuration(),
                    ClusterBuilder.of(name("shop#v2"), serviceState, nodeInfo, NO_CA),
                    EndpointBuilder.of(name("shop"), serviceState, serviceState, nodeInfo, NO_CA, host -> host));
            for (Message message : result) {
                assertThat(EnvoyRules.violations(Any.pack(message)))
                        .as(message.toString())
                        .isEmpty();
            }
        }
    }

    @Test
    void grpcJavaGetsAnLrsServerAndNoOutlierDetection() {
        NodeInfo java =
                NodeInfo.of(Node.newBuilder().setUserAgentName("gRPC Java").build(), "default", false);
        ServiceState serviceState = new ServiceState(service(), TrafficPolicy.getDefaultInstance());

        assertThat(ClusterBuilder.of(name("shop"), serviceState, java, NO_CA))
                .matches(cluster -> cluster.hasLrsServer() && !cluster.hasOutlierDetection());
        assertThat(ClusterBuilder.of(name("shop"), serviceState, GRPC, NO_CA))
                .matches(cluster -> !cluster.hasLrsServer() && cluster.hasOutlierDetection());
    }

    @Test
    void everyBalancingPolicyIsValidForEnvoy() {
        for (Balancing balancing : Balancing.values()) {
            if (balancing != Balancing.UNRECOGNIZED) {
                TrafficPolicy policy =
                        TrafficPolicy.newBuilder().setBalancing(balancing).build();
                assertThat(EnvoyRules.violations(Any.pack(
                                ClusterBuilder.of(name("shop"), new ServiceState(service(), policy), PROXY, NO_CA))))
                        .isEmpty();
            }
        }
    }

    @Test
    void grpcClientsGetNoUnsupportedRoutes() throws Exception {
        ServiceState serviceState = new ServiceState(service(), policy(POLICY));
        VirtualHost any = new RouteBuilder(name("shop"), serviceState, GRPC)
                .configuration()
                .getVirtualHosts(1);

        assertThat(any.getDomainsList()).containsExactly("*");
        assertThat(any.getRoutesList()).extracting(Route::getName).containsExactly("canary", "");
        assertThat(any.getRoutes(0).getRoute().getWeightedClusters().getClustersList())
                .extracting(cluster -> cluster.getName())
                .containsExactly("shop#v2", "other");
        assertThat(any.getRoutes(0).getRoute().getRetryPolicy().getRetryOn()).isEqualTo("unavailable");
    }

    @Test
    void instancesOfTheCallersZoneComeFirstThenThoseOfItsRegion() {
        ClusterLoadAssignment all = endpoints(
                GRPC,
                TrafficPolicy.getDefaultInstance(),
                instance("10.0.0.3", "c", 0),
                instance("10.0.0.2", "b", 0),
                instance("10.0.0.1", "a", 0));

        assertThat(all.getEndpointsList())
                .extracting(serviceKey ->
                        serviceKey.getPriority() + serviceKey.getLocality().getZone())
                .containsExactly("0a", "1b", "2c");
    }

    @Test
    void failoverZonesTakePrecedenceOverRegions() {
        ClusterLoadAssignment all = endpoints(
                GRPC,
                TrafficPolicy.newBuilder().addFailoverZones("c").build(),
                instance("10.0.0.2", "b", 0),
                instance("10.0.0.3", "c", 0));

        assertThat(all.getEndpointsList())
                .extracting(serviceKey ->
                        serviceKey.getPriority() + serviceKey.getLocality().getZone())
                .containsExactly("0c", "1b");
    }

    @Test
    void grpcClientsGetWeightsAsLocalityWeights() {
        ClusterLoadAssignment all = endpoints(
                GRPC, TrafficPolicy.getDefaultInstance(), instance("10.0.0.1", "a", 10), instance("10.0.0.2", "a", 30));

        assertThat(all.getEndpointsList())
                .extracting(serviceKey -> serviceKey.getLoadBalancingWeight().getValue())
                .containsExactly(10, 30);
        assertThat(all.getEndpointsList())
                .extracting(ResourceBuildersTest::port)
                .containsOnly(90);
    }

    private static Route route(NodeInfo nodeInfo, String json) throws Exception {
        return new RouteBuilder(name("shop"), new ServiceState(service(), policy("{routes: [" + json + "]}")), nodeInfo)
                .routes("shop")
                .get(0);
    }

    @Test
    void retryConditionsUseTheXdsNames() throws Exception {
        String retry = "{rules: {retry: {attempts: 2, on: [resource_exhausted, deadline_exceeded, '4xx']}}}";

        assertThat(route(GRPC, retry).getRoute().getRetryPolicy().getRetryOn())
                .isEqualTo("resource-exhausted,deadline-exceeded");
        assertThat(route(PROXY, retry).getRoute().getRetryPolicy().getRetriableStatusCodesList())
                .contains(400, 429, 499);
    }

    @Test
    void aProxyRetriesOnAnotherInstance() throws Exception {
        Route route = route(PROXY, "{rules: {retry: {attempts: 2}}}");

        assertThat(ResourceText.of(Any.pack(route))).contains("PreviousHostsPredicate");
    }

    @Test
    void aProxyGetsARouteTimeoutAndNoStreamDurationLimit() throws Exception {
        assertThat(route(PROXY, "{rules: {timeout_ms: 1000}}").getRoute())
                .matches(action -> action.getTimeout().getSeconds() == 1 && !action.hasMaxStreamDuration());
    }

    @Test
    void percentSignsInHeaderValuesAreEscaped() throws Exception {
        Route route = route(PROXY, "{request_headers: {set: {a: '%HOSTNAME% 5%'}}}");

        assertThat(route.getRequestHeadersToAdd(0).getHeader().getValue()).isEqualTo("%%HOSTNAME%% 5%%");
    }

    @Test
    void aShortRateLimitPeriodIsScaledToEnvoysMinimum() {
        TokenBucket bucket = RouteRuleBuilder.limit(TrafficRateLimit.newBuilder()
                        .setRequests(2)
                        .setPerMs(20)
                        .build())
                .getTokenBucket();

        assertThat(bucket.getTokensPerFill().getValue()).isEqualTo(6);
        assertThat(Durations.toMillis(bucket.getFillInterval())).isEqualTo(60);
    }

    @Test
    void anAddressThatIsRegisteredTwiceIsOneEndpoint() {
        ClusterLoadAssignment all = endpoints(
                GRPC, TrafficPolicy.getDefaultInstance(), instance("127.0.0.1", "a", 0), instance("127.0.0.1", "b", 0));

        assertThat(all.getEndpointsList())
                .flatExtracting(LocalityLbEndpoints::getLbEndpointsList)
                .hasSize(1);
    }

    @Test
    void roundRobinGivesAllInstancesTheSameWeight() throws Exception {
        ClusterLoadAssignment all = endpoints(
                PROXY,
                policy("{balancing: BALANCING_ROUND_ROBIN}"),
                instance("127.0.0.1", "a", 10),
                instance("127.0.0.2", "a", 30));

        assertThat(all.getEndpoints(0).getLbEndpointsList())
                .extracting(endpoint -> endpoint.getLoadBalancingWeight().getValue())
                .containsExactly(100, 100);
    }

    @Test
    void aPortThatIsOnlyNamedGrpcIsCalledByHttp2() {
        InstanceState named = InstanceState.newBuilder()
                .setInstance(Instance.newBuilder()
                        .addPorts(Port.newBuilder().setName("grpc").setNumber(90)))
                .build();

        assertThat(ClusterBuilder.of(
                                name("shop"),
                                new ServiceState(service(named), TrafficPolicy.getDefaultInstance()),
                                PROXY,
                                NO_CA)
                        .getTypedExtensionProtocolOptionsCount())
                .isOne();
    }

    @Test
    void aPortThatIsOnlyNamedGrpcsGetsNoPlainCalls() {
        Port plain = Port.newBuilder().setNumber(80).build();
        Port encrypted = Port.newBuilder().setName("grpcs").setNumber(443).build();
        Instance both =
                Instance.newBuilder().addPorts(encrypted).addPorts(plain).build();

        assertThat(PortSelector.of(both, "", GRPC, false)).isEqualTo(plain);
        assertThat(PortSelector.of(both, "", GRPC, true)).isEqualTo(encrypted);
    }

    @Test
    void aFirstPortWithTlsIsPreferredOnlyByProxiesThatVerifyInstances() throws Exception {
        InstanceState.Builder instance = instance("127.0.0.1", "a", 0).toBuilder();
        instance.getInstanceBuilder().getPortsBuilder(0).setProtocol("https");
        ServiceState open = new ServiceState(service(instance.build()), TrafficPolicy.getDefaultInstance());
        ServiceState permissive = new ServiceState(open.service(), policy("{tls: {mode: ENCRYPTION_PERMISSIVE}}"));

        assertThat(calledPort(open, PROXY, "store")).isEqualTo(80);
        assertThat(List.of(
                        calledPort(open, PROXY, "none"),
                        calledPort(open, GRPC, "store"),
                        calledPort(permissive, PROXY, "store")))
                .containsOnly(90);
    }

    private static int calledPort(ServiceState state, NodeInfo nodeInfo, String instanceCa) {
        return port(EndpointBuilder.of(name("shop"), state, state, nodeInfo, new InstanceTls(instanceCa), host -> host)
                .getEndpoints(0));
    }

    @Test
    void aStoredMatchThatClientsWouldRejectIsLeftOut() throws Exception {
        String json = "{name: files, matches: [{path_regex: '(/[a-z]{1,64}){1,20}'}, {path: '/a'}]}";

        assertThat(List.of(route(PROXY, json), route(GRPC, json)))
                .allMatch(first -> first.getMatch().getPath().equals("/a"));
    }

    @Test
    void theListenerAndItsRateLimitsAreValidForEnvoy() {
        SidecarScope scope = new SidecarScope(PROXY, "", List.of(), "127.0.0.1:1", List.of());
        TrafficRateLimit limit = TrafficRateLimit.newBuilder().setRequests(5).build();
        Any listener = Any.pack(OutboundListenerBuilder.listener(scope));
        Any filter = Any.pack(RateLimitFilters.configuration("filter", new TreeMap<>(Map.of("default/shop", limit))));

        assertThat(List.of(listener, filter)).flatMap(EnvoyRules::violations).isEmpty();
        assertThat(ResourceText.of(listener)).contains("\"stream_idle_timeout\":\"0s\"", "\"normalize_path\":true");
        assertThat(ResourceText.of(filter)).contains("default/shop");
    }

    @Test
    void allMatchesOfARouteShareOneBucket() throws Exception {
        TrafficPolicy policy = policy(
                "{routes: [{name: login, matches: [{path: '/a'}, {path: '/b'}], rules: {rate_limit: {requests: 5}}}]}");
        List<Route> routes = new RouteBuilder(name("shop"), new ServiceState(service(), policy), PROXY).routes("shop");

        assertThat(routes.subList(0, 2))
                .allMatch(route -> ResourceText.of(Any.pack(route)).contains("\"bucket\":\"default/shop/login\""));
    }

    @Test
    void aProxySendsGrpcCallsToTheGrpcPort() {
        ResolvedService service = service(instance("127.0.0.1", "a", 0));
        ServiceState serviceState = new ServiceState(service, TrafficPolicy.getDefaultInstance());
        ResourceName grpc = name(name("shop").cluster("shop", "", PortSelector.hasSeparateGrpcPort(service)));

        assertThat(EndpointBuilder.of(grpc, serviceState, serviceState, PROXY, NO_CA, host -> host)
                        .getEndpointsList())
                .extracting(ResourceBuildersTest::port)
                .containsOnly(90);
        assertThat(endpoints(PROXY, serviceState.policy(), instance("127.0.0.1", "a", 0))
                        .getEndpointsList())
                .extracting(ResourceBuildersTest::port)
                .containsOnly(80);
    }

    private static int port(LocalityLbEndpoints serviceKey) {
        return serviceKey
                .getLbEndpoints(0)
                .getEndpoint()
                .getAddress()
                .getSocketAddress()
                .getPortValue();
    }

    @Test
    void aGrpcHashRingHasOneLocalityForEachPriority() throws Exception {
        assertThat(endpoints(
                                GRPC,
                                policy(POLICY),
                                instance("10.0.0.1", "c", 0),
                                instance("10.0.0.2", "c", 0),
                                instance("10.0.0.3", "d", 0))
                        .getEndpointsList())
                .map(locality -> locality.getLbEndpointsCount())
                .containsExactly(3);
    }

    @Test
    void aProxyNoticesLostInstancesInTimeAndAGatewayHasSmallBuffers() throws Exception {
        NodeInfo gateway = new NodeInfo("default", "", "", true, false, false, new EnvoyTraits(40, true));

        var cluster = ClusterBuilder.of(name("shop"), new ServiceState(service(), policy(POLICY)), gateway, NO_CA);

        assertThat(cluster.getUpstreamConnectionOptions().hasTcpKeepalive()).isTrue();
        assertThat(cluster.getConnectTimeout()).isEqualTo(Durations.fromMillis(250));
        assertThat(cluster.getOutlierDetection().getInterval()).isEqualTo(Durations.fromSeconds(1));
        assertThat(cluster.getPerConnectionBufferLimitBytes().getValue()).isEqualTo(32 * 1024);
    }

    @Test
    void grpcGetsAnErrorThresholdThatCanBeExceeded() {
        ServicePolicy.Builder all = ServicePolicy.newBuilder();
        all.getOutliersBuilder().setErrorPercent(100);
        ServiceState state = new ServiceState(
                new ResolvedService("shop", 7, all.build(), 30, false, List.of(), List.of()),
                TrafficPolicy.getDefaultInstance());

        assertThat(ClusterBuilder.of(name("shop"), state, GRPC, NO_CA)
                        .getOutlierDetection()
                        .getFailurePercentageThreshold()
                        .getValue())
                .isEqualTo(99);
    }

    @Test
    void anHttpsInstanceKeepsItsHostNameForSni() {
        InstanceState.Builder named = instance("bank.test", "a", 0).toBuilder();
        named.getInstanceBuilder().clearPorts().addPortsBuilder().setNumber(443).setProtocol("https");

        assertThat(endpoints(PROXY, TrafficPolicy.getDefaultInstance(), named.build())
                        .getEndpoints(0)
                        .getLbEndpoints(0)
                        .getEndpoint()
                        .getHostname())
                .isEqualTo("bank.test");
    }

    @Test
    void settingsAndConditionsThatAClientCannotApplyAreReported() throws Exception {
        TrafficPolicy policy = policy(POLICY.replace("\"attempts\": 3", "\"attempts\": 6, \"per_try_timeout_ms\": 1")
                .replace("Beta", "host")
                .replace("/old", "/a//b"));

        assertThat(ClientWarnings.ofGrpcRoutes("shop", policy).toString())
                .contains("attempts above 5", "budgetPercent", "perTryTimeout", "matches with a query", "header host");
        assertThat(PolicyWarnings.of(policy).toString()).contains("slowStart", "/a//b is matched as /a/b");
        assertThat(ClientWarnings.ofRelease(new EnvoyTraits(33, false))).hasSize(1);
        assertThat(ClientWarnings.ofRelease(new EnvoyTraits(34, false))).isEmpty();
    }

    @Test
    void aSidecarClosesIdleConnectionsBeforeCommonServersDo() {
        var app = new dev.store.server.kernel.settings.Endpoint("127.0.0.1", 8080);

        assertThat(ResourceText.of(
                        Any.pack(ClusterBuilder.application("app", app, false, TrafficPolicy.getDefaultInstance()))))
                .contains("\"idle_timeout\":\"1s\"");
    }
}
