package dev.store.server.compat.xds.resource;

import com.google.protobuf.Any;
import dev.store.server.compat.xds.v3.Address;
import dev.store.server.compat.xds.v3.Filter;
import dev.store.server.compat.xds.v3.FilterChain;
import dev.store.server.compat.xds.v3.HttpConnectionManager;
import dev.store.server.compat.xds.v3.Listener;
import dev.store.server.compat.xds.v3.NonForwardingAction;
import dev.store.server.compat.xds.v3.Route;
import dev.store.server.compat.xds.v3.RouteConfiguration;
import dev.store.server.compat.xds.v3.Router;
import dev.store.server.compat.xds.v3.SocketAddress;
import dev.store.server.compat.xds.v3.TrafficDirection;
import dev.store.server.compat.xds.v3.VirtualHost;
import dev.store.server.core.traffic.HostPatterns;
import dev.store.server.settings.Endpoint;

/**
 * Builds the listener resource of a gRPC server; see <a
 * href="https://github.com/grpc/proposal/blob/master/A36-xds-for-servers.md">gRFC A36</a>.
 */
final class InboundListenerBuilder {
    private InboundListenerBuilder() {}

    /**
     * Builds the listener.
     *
     * @param known whether the server may read its service. If not, it must require client certificates, because its
     *     policy might
     */
    static Listener of(ResourceName name, ServiceState serviceState, NodeInfo nodeInfo, boolean known) {
        Endpoint listen = Endpoint.parse(name.port());
        HttpConnectionManager manager = HttpConnectionManager.newBuilder()
                .setStatPrefix(name.service())
                .setRouteConfig(RouteConfiguration.newBuilder()
                        .setName(name.service())
                        .addVirtualHosts(VirtualHost.newBuilder()
                                .setName(HostPatterns.ANY)
                                .addDomains(HostPatterns.ANY)
                                .addRoutes(Route.newBuilder()
                                        .setMatch(RouteMatchBuilder.ALL)
                                        .setNonForwardingAction(NonForwardingAction.getDefaultInstance()))))
                .addHttpFilters(ApiListenerBuilder.filter("envoy.filters.http.router", Router.getDefaultInstance()))
                .build();
        FilterChain.Builder chain = FilterChain.newBuilder()
                .setName("all")
                .addFilters(Filter.newBuilder()
                        .setName("envoy.filters.network.http_connection_manager")
                        .setTypedConfig(Any.pack(manager)));
        if (!known || TransportSocketBuilder.serverRequiresTls(listen.port(), serviceState, nodeInfo)) {
            chain.setTransportSocket(TransportSocketBuilder.downstream());
        }
        return Listener.newBuilder()
                .setName(name.written())
                .setAddress(Address.newBuilder()
                        .setSocketAddress(SocketAddress.newBuilder()
                                .setAddress(listen.host())
                                .setPortValue(listen.port())))
                .setTrafficDirection(TrafficDirection.INBOUND)
                .addFilterChains(chain)
                .build();
    }
}
