package dev.store.server.mesh.xds.resource;

import com.google.protobuf.UInt32Value;
import com.google.protobuf.util.Durations;
import dev.store.api.traffic.RouteRules;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.OutlierPolicy;
import dev.store.api.v1.Port;
import dev.store.api.v1.TrafficBreaker;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficTargetTls;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.mesh.policy.PortProtocols;
import dev.store.server.mesh.xds.resource.HttpOptions.Version;
import dev.store.server.mesh.xds.v3.ApiVersion;
import dev.store.server.mesh.xds.v3.CircuitBreakers;
import dev.store.server.mesh.xds.v3.Cluster;
import dev.store.server.mesh.xds.v3.ConfigSource;
import dev.store.server.mesh.xds.v3.OutlierDetection;
import dev.store.server.mesh.xds.v3.Percent;
import dev.store.server.mesh.xds.v3.SelfConfigSource;
import dev.store.server.mesh.xds.v3.TcpKeepalive;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Builds cluster resources (CDS), which say how the instances of a service or subset are called. */
public final class ClusterBuilder {
    /** Detects within a minute that the machine of an instance has vanished. gRPC servers would refuse HTTP/2 pings at this rate. */
    private static final TcpKeepalive KEEPALIVE = TcpKeepalive.newBuilder()
            .setKeepaliveTime(UInt32Value.of(30))
            .setKeepaliveInterval(UInt32Value.of(10))
            .setKeepaliveProbes(UInt32Value.of(3))
            .build();

    /** Shorter than the keep-alive timeouts of common servers, so that no request meets a connection that is being closed. */
    private static final long APPLICATION_IDLE_MS = 1_000;

    private static final int GATEWAY_BUFFER_BYTES = 32 * 1024;
    private static final long CONNECT_MS = 5_000;
    private static final long SHORTEST_CONNECT_MS = 250;
    private static final long SHORTEST_TLS_CONNECT_MS = 1_000;
    private static final long SHORTEST_SWEEP_MS = 1_000;

    /** Set explicitly, because clients apply a default limit if there is none. */
    private static final UInt32Value NO_LIMIT = UInt32Value.of(Integer.MAX_VALUE);

    /** Directs load reports to the member that sends the resource. */
    private static final ConfigSource THIS_MEMBER = ConfigSource.newBuilder()
            .setSelf(SelfConfigSource.getDefaultInstance())
            .setResourceApiVersion(ApiVersion.V3)
            .build();

    private static final int BUDGET_PERCENT = 20;

    /** Envoy has one budget for all retries. Those of refused connections add no load, and all calls may need one. */
    private static final int UNSENT_RETRIES = 256;

    private static final int FAILURES = 5;
    private static final int ERROR_PERCENT = 50;
    private static final int ERROR_CALLS = 20;
    private static final int EJECTED_PERCENT = 50;
    private static final long EJECTION_MS = 10_000;
    private static final int LONGEST_EJECTION = 16;

    private ClusterBuilder() {}

    static Cluster of(ResourceName name, ServiceState serviceState, NodeInfo nodeInfo, InstanceTls instanceTls) {
        TrafficTargetTls verified = name.targetTls();
        boolean encrypted = verified == null && TransportSocketBuilder.clientUsesTls(name, serviceState, nodeInfo);
        List<Port> ports = nodeInfo.isProxy()
                ? ports(serviceState, name, nodeInfo, encrypted || verified != null, instanceTls)
                : List.of();
        boolean http2 = name.port().equals(PortSelector.GRPC)
                || (!ports.isEmpty() && ports.stream().allMatch(PortSelector::isHttp2));
        Cluster.EdsClusterConfig.Builder endpoints =
                Cluster.EdsClusterConfig.newBuilder().setEdsConfig(ApiListenerBuilder.SAME_STREAM);
        Cluster.Builder cluster = Cluster.newBuilder()
                .setName(name.written())
                .setType(Cluster.DiscoveryType.EDS)
                .setEdsClusterConfig(
                        encrypted ? endpoints.setServiceName(ResourceName.encrypted(name.written())) : endpoints)
                .setLoadBalancingPolicy(LoadBalancingBuilder.of(
                        serviceState.balancing(), serviceState.policy().getSlowStartMs(), nodeInfo))
                .setCircuitBreakers(circuitBreakers(serviceState, nodeInfo));
        if (nodeInfo.isJava()) {
            cluster.setLrsServer(THIS_MEMBER);
        } else if (serviceState.policy().getEjection().getAfterFailures() >= 0) {
            cluster.setOutlierDetection(outlierDetection(serviceState, nodeInfo));
        }
        if (encrypted) {
            cluster.setTransportSocket(TransportSocketBuilder.upstream(name, serviceState.policy(), nodeInfo, http2));
        } else if (verified != null && nodeInfo.isProxy()) {
            cluster.setTransportSocket(TransportSocketBuilder.verified(verified, nodeInfo, http2));
        } else if (ports.stream().anyMatch(PortProtocols::isEncrypted)) {
            cluster.addTransportSocketMatches(instanceTls.forService(name.service(), nodeInfo, http2));
        }
        ResolvedService service = serviceState.service();
        if (nodeInfo.isProxy() && service != null) {
            // Below the protection threshold, the registry reports all instances as healthy. The proxy's panic
            // threshold gets the same value.
            cluster.setCommonLbConfig(Cluster.CommonLbConfig.newBuilder()
                    .setHealthyPanicThreshold(Percent.newBuilder().setValue(service.protectPercent())));
        }
        if (nodeInfo.isProxy()) {
            Version mixed = ports.stream().anyMatch(PortSelector::isHttp2) ? Version.AS_CALLER : Version.HTTP1;
            connections(
                    cluster,
                    http2 ? Version.HTTP2 : mixed,
                    serviceState.policy(),
                    nodeInfo.envoy().isGateway());
        }
        return cluster.build();
    }

    private static void connections(Cluster.Builder cluster, Version version, TrafficPolicy policy, boolean isGateway) {
        HttpOptions.upstream(cluster, version, policy, isGateway);
        cluster.getUpstreamConnectionOptionsBuilder().setTcpKeepalive(KEEPALIVE);
        if (isGateway) {
            cluster.setPerConnectionBufferLimitBytes(UInt32Value.of(GATEWAY_BUFFER_BYTES));
        }
        // A failed connection is retried only if it fails before the call's timeout.
        boolean tls = cluster.hasTransportSocket() || cluster.getTransportSocketMatchesCount() > 0;
        long connectMs = Stream.concat(
                        Stream.of(policy.getRules()),
                        policy.getRoutesList().stream().map(route -> RouteRules.of(policy, route)))
                .filter(rules -> rules.getTimeoutMs() > 0 && rules.getRetry().getAttempts() > 1)
                .mapToLong(rules -> rules.getTimeoutMs() / rules.getRetry().getAttempts())
                .reduce(CONNECT_MS, Math::min);
        cluster.setConnectTimeout(
                Durations.fromMillis(Math.max(connectMs, tls ? SHORTEST_TLS_CONNECT_MS : SHORTEST_CONNECT_MS)));
    }

    /** The cluster by which a sidecar reaches its application. */
    public static Cluster application(
            String name, dev.store.server.kernel.settings.Endpoint app, boolean http2, TrafficPolicy policy) {
        Cluster.Builder cluster = Cluster.newBuilder()
                .setName(name)
                .setType(
                        HostAddresses.isLiteral(app.host())
                                ? Cluster.DiscoveryType.STATIC
                                : Cluster.DiscoveryType.STRICT_DNS)
                .setDnsLookupFamily(Cluster.DnsLookupFamily.V4_PREFERRED)
                .setCircuitBreakers(CircuitBreakers.newBuilder()
                        .addThresholds(CircuitBreakers.Thresholds.newBuilder()
                                .setMaxConnections(NO_LIMIT)
                                .setMaxPendingRequests(NO_LIMIT)
                                .setMaxRequests(NO_LIMIT)
                                .setMaxRetries(NO_LIMIT)));
        cluster.getLoadAssignmentBuilder()
                .setClusterName(name)
                .addEndpointsBuilder()
                .addLbEndpointsBuilder()
                .getEndpointBuilder()
                .getAddressBuilder()
                .getSocketAddressBuilder()
                .setAddress(app.host())
                .setPortValue(app.port());
        TrafficPolicy withDefault = http2 || policy.hasConnectionIdleTimeoutMs()
                ? policy
                : policy.toBuilder()
                        .setConnectionIdleTimeoutMs(APPLICATION_IDLE_MS)
                        .build();
        HttpOptions.upstream(cluster, http2 ? Version.HTTP2 : Version.HTTP1, withDefault, /* isGateway= */ false);
        return cluster.build();
    }

    private static List<Port> ports(
            ServiceState serviceState,
            ResourceName name,
            NodeInfo nodeInfo,
            boolean encrypted,
            InstanceTls instanceTls) {
        ResolvedService service = serviceState.service();
        List<Port> ports = new ArrayList<>();
        for (InstanceState state : service == null ? List.<InstanceState>of() : service.instances()) {
            boolean tls = encrypted || instanceTls.prefersTls(state.getInstance(), serviceState.policy(), nodeInfo);
            Port port = PortSelector.of(state.getInstance(), name.port(), nodeInfo, tls);
            if (port != null) {
                ports.add(port);
            }
        }
        return ports;
    }

    private static CircuitBreakers circuitBreakers(ServiceState serviceState, NodeInfo nodeInfo) {
        TrafficBreaker breaker = serviceState.policy().getBreaker();
        CircuitBreakers.Thresholds.Builder limits =
                CircuitBreakers.Thresholds.newBuilder().setMaxRequests(limit(breaker.getMaxRequests()));
        if (nodeInfo.isProxy()) {
            int budget = serviceState.policy().getRules().getRetry().getBudgetPercent();
            limits.setMaxConnections(limit(breaker.getMaxConnections()))
                    .setMaxPendingRequests(limit(breaker.getMaxPending()));
            if (breaker.getMaxRetries() > 0) {
                limits.setMaxRetries(limit(breaker.getMaxRetries()));
            } else {
                limits.setRetryBudget(CircuitBreakers.Thresholds.RetryBudget.newBuilder()
                        .setBudgetPercent(Percent.newBuilder().setValue(budget == 0 ? BUDGET_PERCENT : budget)));
                TrafficPolicy policy = serviceState.policy();
                if (!policy.getRules().hasRetry()
                        && policy.getRoutesList().stream()
                                .noneMatch(route -> route.getRules().hasRetry())) {
                    limits.getRetryBudgetBuilder().setMinRetryConcurrency(UInt32Value.of(UNSENT_RETRIES));
                }
            }
        }
        return CircuitBreakers.newBuilder().addThresholds(limits).build();
    }

    private static UInt32Value limit(int limit) {
        return limit == 0 ? NO_LIMIT : UInt32Value.of(limit);
    }

    /**
     * Builds outlier detection from the traffic policy if it configures ejection, and otherwise from the service's
     * policy.
     */
    private static OutlierDetection outlierDetection(ServiceState serviceState, NodeInfo nodeInfo) {
        OutlierPolicy configured = serviceState.service() == null
                ? OutlierPolicy.getDefaultInstance()
                : serviceState.service().policy().getOutliers();
        boolean fromTrafficPolicy = serviceState.policy().hasEjection();
        int failures = fromTrafficPolicy
                ? serviceState.policy().getEjection().getAfterFailures()
                : configured.getConsecutiveFailures();
        long time = orElse(
                fromTrafficPolicy ? serviceState.policy().getEjection().getTimeMs() : configured.getEjectionMs(),
                EJECTION_MS);
        int percent = fromTrafficPolicy
                ? serviceState.policy().getEjection().getMaxPercent()
                : configured.getMaxEjectedPercent();
        // gRPC ejects only above the threshold (gRFC A50).
        int errors = Math.min(configured.getErrorPercent(), nodeInfo.isProxy() ? 100 : 99);
        OutlierDetection.Builder detection = OutlierDetection.newBuilder()
                .setBaseEjectionTime(Durations.fromMillis(time))
                .setMaxEjectionTime(Durations.fromMillis(LONGEST_EJECTION * time))
                .setMaxEjectionPercent(number(percent, EJECTED_PERCENT))
                .setEnforcingSuccessRate(UInt32Value.of(0));
        if (errors >= 0) {
            detection
                    .setFailurePercentageThreshold(number(errors, ERROR_PERCENT))
                    .setEnforcingFailurePercentage(UInt32Value.of(100))
                    .setFailurePercentageMinimumHosts(UInt32Value.of(2));
        }
        if (!nodeInfo.isProxy()) {
            // gRPC does not count consecutive failures. It checks the failure percentage every second instead.
            return detection
                    .setInterval(Durations.fromSeconds(1))
                    .setFailurePercentageRequestVolume(number(Math.max(0, failures), FAILURES))
                    .build();
        }
        if (time < EJECTION_MS) {
            // An ejection ends only at a sweep, which is every ten seconds by default.
            detection.setInterval(Durations.fromMillis(Math.max(time, SHORTEST_SWEEP_MS)));
        }
        if (failures >= 0) {
            detection.setConsecutive5Xx(number(failures, FAILURES));
        }
        return detection
                .setEnforcingConsecutive5Xx(UInt32Value.of(failures < 0 ? 0 : 100))
                .setFailurePercentageRequestVolume(UInt32Value.of(ERROR_CALLS))
                .build();
    }

    private static UInt32Value number(int configured, int otherwise) {
        return UInt32Value.of(configured == 0 ? otherwise : configured);
    }

    private static long orElse(long configured, long otherwise) {
        return configured == 0 ? otherwise : configured;
    }
}
