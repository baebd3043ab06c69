package dev.store.server.mesh.xds.sidecar;

import com.google.protobuf.Any;
import com.google.protobuf.BoolValue;
import com.google.protobuf.Message;
import com.google.protobuf.UInt32Value;
import com.google.protobuf.util.Durations;
import dev.store.api.traffic.RouteRules;
import dev.store.api.v1.Encryption;
import dev.store.api.v1.TrafficAuthorization;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRules;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.mesh.policy.HostPatterns;
import dev.store.server.mesh.xds.bootstrap.SidecarPorts.Inbound;
import dev.store.server.mesh.xds.bootstrap.SidecarPorts.Tcp;
import dev.store.server.mesh.xds.resource.ApiListenerBuilder;
import dev.store.server.mesh.xds.resource.ChainSelector;
import dev.store.server.mesh.xds.resource.HttpOptions;
import dev.store.server.mesh.xds.resource.NodeInfo;
import dev.store.server.mesh.xds.resource.RbacBuilder;
import dev.store.server.mesh.xds.resource.RouteBuilder;
import dev.store.server.mesh.xds.resource.TransportSocketBuilder;
import dev.store.server.mesh.xds.v3.CoreProtocol;
import dev.store.server.mesh.xds.v3.ExtensionConfigSource;
import dev.store.server.mesh.xds.v3.Filter;
import dev.store.server.mesh.xds.v3.FilterChain;
import dev.store.server.mesh.xds.v3.FilterChainMatch;
import dev.store.server.mesh.xds.v3.HttpConnectionManager;
import dev.store.server.mesh.xds.v3.HttpFilter;
import dev.store.server.mesh.xds.v3.HttpRbac;
import dev.store.server.mesh.xds.v3.Listener;
import dev.store.server.mesh.xds.v3.ListenerFilter;
import dev.store.server.mesh.xds.v3.NetworkRbac;
import dev.store.server.mesh.xds.v3.Rds;
import dev.store.server.mesh.xds.v3.RetryPolicy;
import dev.store.server.mesh.xds.v3.Route;
import dev.store.server.mesh.xds.v3.RouteConfiguration;
import dev.store.server.mesh.xds.v3.RouteMatch;
import dev.store.server.mesh.xds.v3.Router;
import dev.store.server.mesh.xds.v3.TcpProxy;
import dev.store.server.mesh.xds.v3.TlsInspector;
import dev.store.server.mesh.xds.v3.TrafficDirection;
import dev.store.server.mesh.xds.v3.TransportSocket;
import dev.store.server.mesh.xds.v3.UpstreamConnectMode;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.Stream;

/** Builds the listeners of a sidecar's inbound and TCP ports. */
final class SidecarListeners {
    /**
     * The name of the HTTP authorization filter. It is configured separately from the listener (ECDS), so that new rules apply to the
     * next request on every connection. A changed listener would keep the old rules on its open connections.
     */
    static final String AUTHORIZATION = RbacBuilder.HTTP_FILTER;

    /** The name of the filter that applies rules in observe mode to TCP connections. It is configured separately too. */
    static final String OBSERVATION = RbacBuilder.TCP_FILTER;

    private static final long HANDSHAKE_SECONDS = 15;
    private static final String INBOUND = "inbound";

    /** How long a TCP listener waits for a TLS handshake. In protocols such as MySQL's, the server speaks first. */
    private static final long DETECTION_MS = 1_000;

    private static final int CONNECT_ATTEMPTS = 10;

    /** A certificate is verified only in the handshake, so this is how long an HTTP connection outlives its expiry or its CA. */
    private static final long CONNECTION_MINUTES = 5;

    /** How much a TCP caller's data is buffered while the sidecar connects to the application. */
    private static final int EARLY_DATA_BYTES = 16 * 1024;

    /** CGI, WSGI and similar interfaces give these spellings the same name as {@code x-forwarded-client-cert}. */
    private static final List<String> IDENTITY_LOOKALIKES = List.of(
            "x_forwarded_client_cert",
            "x_forwarded_client-cert",
            "x_forwarded-client_cert",
            "x_forwarded-client-cert",
            "x-forwarded_client_cert",
            "x-forwarded_client-cert",
            "x-forwarded-client_cert");

    private SidecarListeners() {}

    static String name(Inbound port) {
        return INBOUND + "+" + port.listen();
    }

    static String name(Tcp port) {
        return "tcp+" + port.listen();
    }

    /** The name of the cluster that leads to the application. */
    static String cluster(Inbound port) {
        return ProxyResources.STATIC_CLUSTER + "app+" + port.listen();
    }

    /** The listener in front of an HTTP application. It does not depend on the policy's TLS mode or rules. */
    static Listener inboundHttp(Inbound port, TrafficPolicy policy, NodeInfo nodeInfo) {

        HttpConnectionManager manager = OutboundListenerBuilder.manager(INBOUND)
                .setMergeSlashes(!policy.getKeepDoubleSlashes())
                .setHttpProtocolOptions(HttpOptions.downstream().setDefaultHostForHttp10("localhost"))
                .setForwardClientCertDetails(HttpConnectionManager.ForwardClientCertDetails.SANITIZE_SET)
                .setSetCurrentClientCertDetails(HttpConnectionManager.SetCurrentClientCertDetails.newBuilder()
                        .setDns(true)
                        .setUri(true))
                .setRds(Rds.newBuilder()
                        .setConfigSource(ApiListenerBuilder.SAME_STREAM)
                        .setRouteConfigName(routesName(port)))
                .setCommonHttpProtocolOptions(CoreProtocol.HttpProtocolOptions.newBuilder()
                        .setMaxConnectionDuration(Durations.fromMinutes(CONNECTION_MINUTES)))
                // Announces the end in a response, instead of closing a connection on which a request may be arriving.
                .setHttp1SafeMaxConnectionDuration(true)
                // Until it has its configuration, this filter fails every request.
                .addHttpFilters(HttpFilter.newBuilder()
                        .setName(AUTHORIZATION)
                        .setConfigDiscovery(discovered(HttpRbac.RBAC.getDefaultInstance())))
                .addHttpFilters(ApiListenerBuilder.filter("envoy.filters.http.router", Router.getDefaultInstance()))
                .build();
        List<Filter> filters = List.of(filter("envoy.filters.network.http_connection_manager", manager));
        return withTlsAndPlaintext(
                        listener(name(port), port.listen(), TrafficDirection.INBOUND),
                        filters,
                        TransportSocketBuilder.inbound(nodeInfo, true))
                .build();
    }

    /** The callers' proxies apply the timeout of each route, so the sidecar must allow the longest one; 0 if any has none. */
    private static long longestIdleTimeoutMs(TrafficPolicy policy) {
        LongSummaryStatistics timeouts = Stream.concat(
                        Stream.of(policy.getRules()),
                        policy.getRoutesList().stream().map(route -> RouteRules.of(policy, route)))
                .mapToLong(TrafficRules::getIdleTimeoutMs)
                .summaryStatistics();
        return timeouts.getMin() == 0 ? 0 : timeouts.getMax();
    }

    private static ExtensionConfigSource discovered(Message type) {
        return ExtensionConfigSource.newBuilder()
                .setConfigSource(ApiListenerBuilder.SAME_STREAM)
                .addTypeUrls(Any.pack(type).getTypeUrl())
                .build();
    }

    /** The name of a port's route table. It is not valid for a service, so older members ignore it. */
    static String routesName(Inbound port) {
        return INBOUND + "//" + port.listen();
    }

    /** The route table of an inbound HTTP listener. It is separate from the listener, so that a new timeout closes no connection. */
    static RouteConfiguration toApplication(Inbound port, TrafficPolicy policy) {
        Route.Builder timedByCaller = toApplication(port).addRequestHeadersToRemove(RouteBuilder.IDLE_TIMEOUT_HEADER);
        timedByCaller
                .getMatchBuilder()
                .addHeadersBuilder()
                .setName(RouteBuilder.IDLE_TIMEOUT_HEADER)
                .setPresentMatch(true);
        Route.Builder usual = toApplication(port);
        usual.getRouteBuilder().setIdleTimeout(Durations.fromMillis(longestIdleTimeoutMs(policy)));
        RouteConfiguration.Builder routes = RouteConfiguration.newBuilder().setName(routesName(port));
        routes.addVirtualHostsBuilder()
                .setName(INBOUND)
                .addDomains(HostPatterns.ANY)
                .addRoutes(timedByCaller)
                .addRoutes(usual);
        return routes.build();
    }

    private static Route.Builder toApplication(Inbound port) {
        Route.Builder route = Route.newBuilder();
        route.setName(INBOUND)
                .setMatch(RouteMatch.newBuilder().setPrefix("/"))
                .addAllRequestHeadersToRemove(IDENTITY_LOOKALIKES)
                .getRouteBuilder()
                .setCluster(cluster(port))
                .setTimeout(Durations.ZERO)
                // The application may have closed an idle connection just now.
                .setRetryPolicy(RetryPolicy.newBuilder().setRetryOn("reset-before-request"));
        return route;
    }

    /**
     * The listener in front of a TCP application with enforced rules.
     *
     * @param revoked as in {@link #drainedOnRevocation}
     */
    static Listener enforcedTcp(
            Inbound port, TrafficRules rules, CallerHistory history, NodeInfo nodeInfo, String revoked) {
        Listener.Builder listener = listener(name(port), port.listen(), TrafficDirection.INBOUND);
        for (List<String> callers : history.lists()) {
            TrafficPolicy.Builder policy =
                    TrafficPolicy.newBuilder().setAuthorization(TrafficAuthorization.getDefaultInstance());
            if (!callers.isEmpty()) {
                policy.getAuthorizationBuilder().addAllowBuilder().addAllFrom(callers);
            }
            // No rule allows a caller without a certificate.
            List<Filter> filters = List.of(
                    filter(RbacBuilder.TCP_FILTER, RbacBuilder.tcp(policy.build())),
                    tcpToApplication(port, Encryption.ENCRYPTION_MUTUAL, rules));
            String chain = callers.size() + "-callers" + revoked;
            listener.addFilterChains(tlsChain(filters, TransportSocketBuilder.inboundTcp(nodeInfo, policy.build()))
                            .setName(chain))
                    .setFilterChainMatcher(ChainSelector.always(chain));
        }
        return listener.build();
    }

    private static FilterChain.Builder tlsChain(List<Filter> filters, TransportSocket tls) {
        return FilterChain.newBuilder()
                .addAllFilters(filters)
                .setTransportSocket(tls)
                .setTransportSocketConnectTimeout(Durations.fromSeconds(HANDSHAKE_SECONDS));
    }

    private static Filter tcpToApplication(Inbound port, Encryption mode, TrafficRules rules) {
        TcpProxy.Builder proxy = TcpProxy.newBuilder().setCluster(cluster(port));
        if (mode == Encryption.ENCRYPTION_MUTUAL) {
            // Otherwise a caller that fails the handshake, or never starts it, occupies a connection of the
            // application.
            proxy.setUpstreamConnectMode(UpstreamConnectMode.ON_DOWNSTREAM_TLS_HANDSHAKE)
                    .setMaxEarlyDataBytes(UInt32Value.of(EARLY_DATA_BYTES));
        }
        return tcpProxy(proxy, rules);
    }

    /** The listener in front of a TCP application without enforced rules. */
    static Listener inboundTcp(Inbound port, TrafficPolicy policy, NodeInfo nodeInfo) {
        Encryption mode = policy.getTls().getMode();
        List<Filter> filters = List.of(
                Filter.newBuilder()
                        .setName(OBSERVATION)
                        .setConfigDiscovery(discovered(NetworkRbac.RBAC.getDefaultInstance()))
                        .build(),
                tcpToApplication(port, mode, policy.getRules()));
        Listener.Builder listener = listener(name(port), port.listen(), TrafficDirection.INBOUND);
        TransportSocket tls = TransportSocketBuilder.inboundTcp(nodeInfo, policy);
        Listener.Builder complete = switch (mode) {
            case ENCRYPTION_MUTUAL -> listener.addFilterChains(tlsChain(filters, tls));
            case ENCRYPTION_PERMISSIVE ->
                withTlsAndPlaintext(listener, filters, tls)
                        .setListenerFiltersTimeout(Durations.fromMillis(DETECTION_MS))
                        .setContinueOnListenerFiltersTimeout(true);
            case ENCRYPTION_UNSPECIFIED, UNRECOGNIZED ->
                listener.addFilterChains(FilterChain.newBuilder().addAllFilters(filters));
        };
        return complete.build();
    }

    /**
     * The listener of a local port that leads to a TCP service.
     *
     * @param clusters the weights of the clusters, by name
     */
    static Listener outboundTcp(Tcp port, Map<String, Integer> clusters, TrafficRules rules) {
        TcpProxy.Builder proxy = TcpProxy.newBuilder().setMaxConnectAttempts(UInt32Value.of(CONNECT_ATTEMPTS));
        clusters.forEach((name, weight) -> proxy.getWeightedClustersBuilder()
                .addClustersBuilder()
                .setName(name)
                .setWeight(weight));
        return listener(name(port), port.listen(), TrafficDirection.OUTBOUND)
                .addFilterChains(FilterChain.newBuilder().addFilters(tcpProxy(proxy, rules)))
                .build();
    }

    /** Names the TLS filter chains after the revoked certificates. Envoy drains the connections of a chain that has changed. */
    static Listener drainedOnRevocation(Listener listener, String revoked) {
        Listener.Builder result = listener.toBuilder();
        result.getFilterChainsBuilderList().stream()
                .filter(FilterChain.Builder::hasTransportSocket)
                .forEach(chain -> chain.setName(chain.getName() + revoked));
        return result.build();
    }

    private static Filter tcpProxy(TcpProxy.Builder proxy, TrafficRules rules) {
        if (rules.hasIdleTimeoutMs()) {
            proxy.setIdleTimeout(Durations.fromMillis(rules.getIdleTimeoutMs()));
        }
        return filter(
                "envoy.filters.network.tcp_proxy", proxy.setStatPrefix("tcp").build());
    }

    private static Listener.Builder withTlsAndPlaintext(
            Listener.Builder listener, List<Filter> filters, TransportSocket tls) {
        return listener.addListenerFilters(ListenerFilter.newBuilder()
                        .setName("envoy.filters.listener.tls_inspector")
                        .setTypedConfig(Any.pack(TlsInspector.getDefaultInstance())))
                .addFilterChains(tlsChain(filters, tls)
                        .setName("tls")
                        .setFilterChainMatch(FilterChainMatch.newBuilder().setTransportProtocol("tls")))
                .addFilterChains(FilterChain.newBuilder().setName("plaintext").addAllFilters(filters));
    }

    private static Listener.Builder listener(String name, Endpoint address, TrafficDirection direction) {
        Listener.Builder listener =
                exclusive(Listener.newBuilder()).setName(name).setTrafficDirection(direction);
        listener.getAddressBuilder()
                .getSocketAddressBuilder()
                .setAddress(address.host())
                .setPortValue(address.port());
        return listener;
    }

    /** By default two proxies on one machine can share a port, and each would get some of the connections of the other's application. */
    static Listener.Builder exclusive(Listener.Builder listener) {
        return listener.setEnableReusePort(BoolValue.of(false));
    }

    private static Filter filter(String name, Message config) {
        return Filter.newBuilder()
                .setName(name)
                .setTypedConfig(Any.pack(config))
                .build();
    }
}
