package dev.store.server.mesh.xds.sidecar;

import com.google.protobuf.Any;
import com.google.protobuf.BoolValue;
import com.google.protobuf.util.Durations;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.mesh.policy.HostTable;
import dev.store.server.mesh.xds.resource.ApiListenerBuilder;
import dev.store.server.mesh.xds.resource.HttpOptions;
import dev.store.server.mesh.xds.resource.RateLimitFilters;
import dev.store.server.mesh.xds.resource.RouteBuilder;
import dev.store.server.mesh.xds.resource.RouteMatchBuilder;
import dev.store.server.mesh.xds.v3.Address;
import dev.store.server.mesh.xds.v3.Filter;
import dev.store.server.mesh.xds.v3.FilterChain;
import dev.store.server.mesh.xds.v3.HTTPFault;
import dev.store.server.mesh.xds.v3.Http2ProtocolOptions;
import dev.store.server.mesh.xds.v3.HttpConnectionManager;
import dev.store.server.mesh.xds.v3.Listener;
import dev.store.server.mesh.xds.v3.Rds;
import dev.store.server.mesh.xds.v3.Route;
import dev.store.server.mesh.xds.v3.RouteConfiguration;
import dev.store.server.mesh.xds.v3.Router;
import dev.store.server.mesh.xds.v3.SocketAddress;
import dev.store.server.mesh.xds.v3.TrafficDirection;
import dev.store.server.mesh.xds.v3.VirtualHost;
import java.util.Map;
import java.util.Objects;

/** Builds a proxy's outbound listener and its route table, which has a virtual host for each service. */
public final class OutboundListenerBuilder {
    /** Limits a caller that opens a request and never completes its headers, because idle streams have no timeout. */
    private static final long HEADERS_TIMEOUT_MINUTES = 5;

    /** Limits a caller that never reads the end of a complete response. */
    private static final long FLUSH_TIMEOUT_MINUTES = 5;

    private OutboundListenerBuilder() {}

    public static Listener listener(SidecarScope scope) {
        Endpoint listen = Endpoint.parse(scope.listen());
        HttpConnectionManager manager = manager(SidecarScope.OUTBOUND)
                .setRds(Rds.newBuilder()
                        .setConfigSource(ApiListenerBuilder.SAME_STREAM)
                        .setRouteConfigName(SidecarScope.OUTBOUND))
                .addHttpFilters(ApiListenerBuilder.filter(ApiListenerBuilder.FAULT, HTTPFault.getDefaultInstance()))
                .addAllHttpFilters(RateLimitFilters.filters())
                .addHttpFilters(ApiListenerBuilder.filter("envoy.filters.http.router", Router.getDefaultInstance()))
                .build();
        return Listener.newBuilder()
                .setName(SidecarScope.OUTBOUND)
                .setAddress(Address.newBuilder()
                        .setSocketAddress(SocketAddress.newBuilder()
                                .setAddress(listen.host())
                                .setPortValue(listen.port())))
                .setTrafficDirection(TrafficDirection.OUTBOUND)
                .addFilterChains(FilterChain.newBuilder()
                        .addFilters(Filter.newBuilder()
                                .setName("envoy.filters.network.http_connection_manager")
                                .setTypedConfig(Any.pack(manager))))
                .build();
    }

    /** The HTTP options that the outbound and inbound listeners share. */
    static HttpConnectionManager.Builder manager(String statPrefix) {
        return HttpConnectionManager.newBuilder()
                .setStatPrefix(statPrefix)
                // Only a policy's timeout applies. Envoy's default would reset any stream that is idle for five
                // minutes.
                .setStreamIdleTimeout(Durations.ZERO)
                .setStreamFlushTimeout(Durations.fromMinutes(FLUSH_TIMEOUT_MINUTES))
                .setRequestHeadersTimeout(Durations.fromMinutes(HEADERS_TIMEOUT_MINUTES))
                .setNormalizePath(BoolValue.of(true))
                .setMergeSlashes(true)
                .setStripTrailingHostDot(true)
                .setHttpProtocolOptions(HttpOptions.downstream())
                // Accepts WebSockets over HTTP/2 (RFC 8441).
                .setHttp2ProtocolOptions(Http2ProtocolOptions.newBuilder().setAllowConnect(true))
                .addUpgradeConfigs(
                        HttpConnectionManager.UpgradeConfig.newBuilder().setUpgradeType("websocket"));
    }

    /**
     * Builds the route table.
     *
     * @param builders the routes of each service, by its id in the table
     */
    static RouteConfiguration routes(HostTable table, Map<String, RouteBuilder> builders) {
        RouteConfiguration.Builder routes =
                RouteConfiguration.newBuilder().setName(SidecarScope.OUTBOUND).setIgnorePortInHostMatching(true);
        for (String domain : table.domains()) {
            VirtualHost.Builder host = VirtualHost.newBuilder().setName(domain).addDomains(domain);
            for (HostTable.Rule rule : table.rules(domain)) {
                for (Route route :
                        Objects.requireNonNull(builders.get(rule.id())).routes(domain, rule.path())) {
                    host.addRoutes(
                            rule.spelling().isEmpty()
                                    ? route
                                    : route.toBuilder()
                                            .setMatch(RouteMatchBuilder.withAuthority(
                                                    route.getMatch(), rule.authorityRegex()))
                                            .build());
                }
            }
            routes.addVirtualHosts(host);
        }
        return routes.build();
    }
}
