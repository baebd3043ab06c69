package dev.store.server.mesh.xds.resource;

import com.google.protobuf.Any;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.mesh.policy.CallerRules;
import dev.store.server.mesh.policy.HostPatterns;
import dev.store.server.mesh.xds.v3.Address;
import dev.store.server.mesh.xds.v3.Filter;
import dev.store.server.mesh.xds.v3.FilterChain;
import dev.store.server.mesh.xds.v3.HttpConnectionManager;
import dev.store.server.mesh.xds.v3.Listener;
import dev.store.server.mesh.xds.v3.NonForwardingAction;
import dev.store.server.mesh.xds.v3.Route;
import dev.store.server.mesh.xds.v3.RouteConfiguration;
import dev.store.server.mesh.xds.v3.Router;
import dev.store.server.mesh.xds.v3.SocketAddress;
import dev.store.server.mesh.xds.v3.TrafficDirection;
import dev.store.server.mesh.xds.v3.VirtualHost;
import java.util.List;

/**
 * Builds the listener resource of a gRPC server; see <a
 * href="https://github.com/grpc/proposal/blob/master/A36-xds-for-servers.md">gRFC A36</a>.
 */
final class InboundListenerBuilder {
    private InboundListenerBuilder() {}

    /**
     * Builds the listener.
     *
     * @param serviceState has the {@linkplain RbacBuilder#unreadable substitute} for a policy that the server may not read
     */
    static Listener of(ResourceName name, ServiceState serviceState, NodeInfo nodeInfo) {
        Endpoint listen = Endpoint.parse(name.port());
        boolean enforced = CallerRules.isEnforced(serviceState.policy());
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
                .addAllHttpFilters(
                        enforced
                                ? List.of(ApiListenerBuilder.filter(
                                        RbacBuilder.HTTP_FILTER, RbacBuilder.grpc(serviceState.policy())))
                                : List.of())
                .addHttpFilters(ApiListenerBuilder.filter("envoy.filters.http.router", Router.getDefaultInstance()))
                .build();
        FilterChain.Builder chain = FilterChain.newBuilder()
                .setName("all")
                .addFilters(Filter.newBuilder()
                        .setName("envoy.filters.network.http_connection_manager")
                        .setTypedConfig(Any.pack(manager)));
        // A server without a certificate would reject a listener with TLS, and keep its previous one, which has no
        // rules.
        if ((nodeInfo.certified() || !enforced)
                && TransportSocketBuilder.serverRequiresTls(listen.port(), serviceState, nodeInfo)) {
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
