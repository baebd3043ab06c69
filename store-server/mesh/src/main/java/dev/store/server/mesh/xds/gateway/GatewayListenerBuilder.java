package dev.store.server.mesh.xds.gateway;

import com.google.protobuf.Any;
import com.google.protobuf.BoolValue;
import com.google.protobuf.Duration;
import com.google.protobuf.UInt32Value;
import com.google.protobuf.util.Durations;
import dev.store.api.v1.GatewayHost;
import dev.store.api.v1.GatewayListener;
import dev.store.api.v1.GatewaySpec;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.mesh.gateway.GatewayCertificates;
import dev.store.server.mesh.gateway.Listeners;
import dev.store.server.mesh.policy.HostPatterns;
import dev.store.server.mesh.xds.resource.ApiListenerBuilder;
import dev.store.server.mesh.xds.resource.ChainSelector;
import dev.store.server.mesh.xds.resource.HttpOptions;
import dev.store.server.mesh.xds.resource.ProxySecrets;
import dev.store.server.mesh.xds.v3.Address;
import dev.store.server.mesh.xds.v3.CommonTlsContext;
import dev.store.server.mesh.xds.v3.CoreProtocol;
import dev.store.server.mesh.xds.v3.DownstreamTlsContext;
import dev.store.server.mesh.xds.v3.Filter;
import dev.store.server.mesh.xds.v3.FilterChain;
import dev.store.server.mesh.xds.v3.Http2ProtocolOptions;
import dev.store.server.mesh.xds.v3.HttpConnectionManager;
import dev.store.server.mesh.xds.v3.Listener;
import dev.store.server.mesh.xds.v3.Rds;
import dev.store.server.mesh.xds.v3.RedirectAction;
import dev.store.server.mesh.xds.v3.RouteConfiguration;
import dev.store.server.mesh.xds.v3.RouteMatch;
import dev.store.server.mesh.xds.v3.Router;
import dev.store.server.mesh.xds.v3.SdsSecretConfig;
import dev.store.server.mesh.xds.v3.SocketAddress;
import dev.store.server.mesh.xds.v3.TlsInspector;
import dev.store.server.mesh.xds.v3.TransportSocket;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Builds the listeners of a gateway. Envoy drains the connections of a filter chain that changes, and keeps serving them
 * with the old configuration meanwhile. Routes, keys and limits are therefore not part of a listener: it only names them.
 */
final class GatewayListenerBuilder {

    private static final String STAT_PREFIX = "gateway";
    private static final long CONNECTION_IDLE_MS = 3_600_000;
    private static final Duration HEADERS_TIMEOUT = Durations.fromSeconds(30);
    private static final Duration HANDSHAKE_TIMEOUT = Durations.fromSeconds(15);
    private static final int HTTPS_PORT = 443;

    // Envoy's defaults suit trusted peers. These bound the memory that one connection from the internet can take.
    private static final int CONNECTION_BUFFER_BYTES = 32 * 1024;
    private static final Http2ProtocolOptions HTTP2 = Http2ProtocolOptions.newBuilder()
            .setMaxConcurrentStreams(UInt32Value.of(100))
            .setInitialStreamWindowSize(UInt32Value.of(64 * 1024))
            .setInitialConnectionWindowSize(UInt32Value.of(1024 * 1024))
            .build();

    private GatewayListenerBuilder() {}

    /** The name of a listener. */
    static String name(GatewayListener listener) {
        return GatewayResources.PREFIX + new Endpoint(listener.getAddress(), listener.getPort());
    }

    static Listener of(GatewaySpec spec, GatewayListener listener) {
        Filter http = Filter.newBuilder()
                .setName("envoy.filters.network.http_connection_manager")
                .setTypedConfig(Any.pack(manager(spec, listener)))
                .build();
        Listener.Builder result = Listener.newBuilder()
                .setName(name(listener))
                .setAddress(Address.newBuilder()
                        .setSocketAddress(SocketAddress.newBuilder()
                                .setAddress(listener.getAddress())
                                .setPortValue(listener.getPort())))
                .setPerConnectionBufferLimitBytes(UInt32Value.of(CONNECTION_BUFFER_BYTES));
        if (!Listeners.isHttps(listener)) {
            return result.addFilterChains(FilterChain.newBuilder().addFilters(http))
                    .build();
        }
        result.addListenerFiltersBuilder()
                .setName("envoy.filters.listener.tls_inspector")
                .setTypedConfig(Any.pack(TlsInspector.getDefaultInstance()));
        // One chain for each certificate, so that a missing or changed certificate affects only its own hosts.
        SortedMap<String, String> certificates = new TreeMap<>();
        certificates.put(HostPatterns.ANY, GatewayCertificates.nameFor(spec, spec.getHosts(0)));
        for (GatewayHost host : spec.getHostsList()) {
            host.getNamesList().forEach(name -> certificates.put(name, GatewayCertificates.nameFor(spec, host)));
        }
        new TreeSet<>(certificates.values())
                .forEach(certificate ->
                        result.addFilterChains(chain(certificate, http).setName(certificate)));
        return result.setFilterChainMatcher(ChainSelector.byServerName(certificates))
                .build();
    }

    private static FilterChain.Builder chain(String certificate, Filter http) {
        DownstreamTlsContext tls = DownstreamTlsContext.newBuilder()
                .setCommonTlsContext(CommonTlsContext.newBuilder()
                        .addAlpnProtocols("h2")
                        .addAlpnProtocols("http/1.1")
                        .addTlsCertificateSdsSecretConfigs(SdsSecretConfig.newBuilder()
                                .setName(ProxySecrets.GATEWAY_PREFIX + certificate)
                                .setSdsConfig(ApiListenerBuilder.SAME_STREAM)))
                .build();
        return FilterChain.newBuilder()
                .addFilters(http)
                .setTransportSocketConnectTimeout(HANDSHAKE_TIMEOUT)
                .setTransportSocket(TransportSocket.newBuilder()
                        .setName("envoy.transport_sockets.tls")
                        .setTypedConfig(Any.pack(tls)));
    }

    private static HttpConnectionManager manager(GatewaySpec spec, GatewayListener listener) {
        long idleMs = spec.hasConnectionIdleTimeoutMs() ? spec.getConnectionIdleTimeoutMs() : CONNECTION_IDLE_MS;
        HttpConnectionManager.Builder manager = HttpConnectionManager.newBuilder()
                .setStatPrefix(STAT_PREFIX)
                .setUseRemoteAddress(BoolValue.of(true))
                .setXffNumTrustedHops(spec.getTrustedHops())
                .setNormalizePath(BoolValue.of(true))
                .setMergeSlashes(!spec.getKeepDoubleSlashes())
                .setPathWithEscapedSlashesAction(
                        spec.getAllowEscapedSlashes()
                                ? HttpConnectionManager.PathWithEscapedSlashesAction.KEEP_UNCHANGED
                                : HttpConnectionManager.PathWithEscapedSlashesAction.REJECT_REQUEST)
                .setStripTrailingHostDot(true)
                .setRequestHeadersTimeout(HEADERS_TIMEOUT)
                .setCommonHttpProtocolOptions(
                        CoreProtocol.HttpProtocolOptions.newBuilder().setIdleTimeout(Durations.fromMillis(idleMs)))
                .setHttpProtocolOptions(HttpOptions.downstream())
                .setHttp2ProtocolOptions(HTTP2);
        // No client is internal. Before 1.33, Envoy obeyed the x-envoy-* headers of all private addresses.
        manager.getInternalAddressConfigBuilder()
                .addCidrRangesBuilder()
                .setAddressPrefix("0.0.0.0")
                .setPrefixLen(UInt32Value.of(32));
        if (listener.getRedirectToHttps()) {
            manager.setStripAnyHostPort(true).setRouteConfig(redirect(Listeners.redirectPort(spec, listener)));
        } else {
            manager.addUpgradeConfigs(
                            HttpConnectionManager.UpgradeConfig.newBuilder().setUpgradeType("websocket"))
                    .setRds(Rds.newBuilder()
                            .setConfigSource(ApiListenerBuilder.SAME_STREAM)
                            .setRouteConfigName(GatewayResources.ROUTES))
                    .addAllHttpFilters(GatewayFilters.all());
        }
        return manager.addHttpFilters(
                        ApiListenerBuilder.filter("envoy.filters.http.router", Router.getDefaultInstance()))
                .build();
    }

    private static RouteConfiguration redirect(int port) {
        RouteConfiguration.Builder routes = RouteConfiguration.newBuilder().setName("redirect-to-https");
        routes.addVirtualHostsBuilder()
                .setName(HostPatterns.ANY)
                .addDomains(HostPatterns.ANY)
                .addRoutesBuilder()
                .setName(routes.getName())
                .setMatch(RouteMatch.newBuilder().setPrefix("/"))
                .getRedirectBuilder()
                .setHttpsRedirect(true)
                .setPortRedirect(port == HTTPS_PORT ? 0 : port)
                // Unlike 301, this status keeps the method and the body.
                .setResponseCode(RedirectAction.RedirectResponseCode.PERMANENT_REDIRECT);
        return routes.build();
    }
}
