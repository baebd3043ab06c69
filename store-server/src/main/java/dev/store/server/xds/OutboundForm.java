package dev.store.server.xds;

import com.google.protobuf.Any;
import dev.store.server.settings.Endpoint;
import dev.store.server.xds.v3.Address;
import dev.store.server.xds.v3.Filter;
import dev.store.server.xds.v3.FilterChain;
import dev.store.server.xds.v3.HTTPFault;
import dev.store.server.xds.v3.HttpConnectionManager;
import dev.store.server.xds.v3.Listener;
import dev.store.server.xds.v3.LocalRateLimit;
import dev.store.server.xds.v3.Rds;
import dev.store.server.xds.v3.RouteConfiguration;
import dev.store.server.xds.v3.Router;
import dev.store.server.xds.v3.SocketAddress;
import dev.store.server.xds.v3.TrafficDirection;
import dev.store.server.xds.v3.VirtualHost;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;

/** The listener of a proxy, and its routes: a host for each service. */
final class OutboundForm {
    private OutboundForm() {}

    static Listener listener(Scope scope) {
        Endpoint listen = Endpoint.parse(scope.listen());
        HttpConnectionManager manager = HttpConnectionManager.newBuilder()
                .setStatPrefix(Scope.OUTBOUND)
                .addUpgradeConfigs(
                        HttpConnectionManager.UpgradeConfig.newBuilder().setUpgradeType("websocket"))
                .setRds(Rds.newBuilder()
                        .setConfigSource(ListenerForm.SAME_STREAM)
                        .setRouteConfigName(Scope.OUTBOUND))
                .addHttpFilters(ListenerForm.filter(ListenerForm.FAULT, HTTPFault.getDefaultInstance()))
                .addHttpFilters(ListenerForm.filter(
                        ProxyRoute.RATE_LIMIT,
                        LocalRateLimit.newBuilder().setStatPrefix("store").build()))
                .addHttpFilters(ListenerForm.filter("envoy.filters.http.router", Router.getDefaultInstance()))
                .build();
        return Listener.newBuilder()
                .setName(Scope.OUTBOUND)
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

    /** @param subjects what is known of each service */
    static RouteConfiguration routes(Set<String> services, Viewer viewer, Function<ResourceName, Subject> subjects) {
        RouteConfiguration.Builder routes =
                RouteConfiguration.newBuilder().setName(Scope.OUTBOUND).setIgnorePortInHostMatching(true);
        // A proxy refuses all routes if two hosts have a name in common.
        Set<String> taken = new HashSet<>();
        services.forEach(service -> taken.add(service.toLowerCase(Locale.ROOT)));
        Set<String> hosts = new HashSet<>();
        for (String service : services) {
            ResourceName name = ResourceName.parse(service, viewer.namespace());
            if (name == null || !hosts.add(service.toLowerCase(Locale.ROOT))) {
                continue;
            }
            Subject subject = subjects.apply(name);
            RouteForm form = new RouteForm(name, subject, viewer);
            routes.addVirtualHosts(VirtualHost.newBuilder()
                    .setName(service)
                    .addDomains(service)
                    .addAllRoutes(form.routes(service)));
            for (String host : Hosts.named(subject.policy())) {
                if (taken.add(host)) {
                    routes.addVirtualHosts(VirtualHost.newBuilder()
                            .setName(service + " as " + host)
                            .addDomains(host)
                            .addAllRoutes(form.routes(host)));
                }
            }
        }
        return routes.build();
    }
}
