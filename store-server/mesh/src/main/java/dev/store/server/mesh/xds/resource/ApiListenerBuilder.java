package dev.store.server.mesh.xds.resource;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import dev.store.server.mesh.xds.v3.AggregatedConfigSource;
import dev.store.server.mesh.xds.v3.ApiListener;
import dev.store.server.mesh.xds.v3.ApiVersion;
import dev.store.server.mesh.xds.v3.ConfigSource;
import dev.store.server.mesh.xds.v3.HTTPFault;
import dev.store.server.mesh.xds.v3.HttpConnectionManager;
import dev.store.server.mesh.xds.v3.HttpFilter;
import dev.store.server.mesh.xds.v3.Listener;
import dev.store.server.mesh.xds.v3.Rds;
import dev.store.server.mesh.xds.v3.Router;

/** Builds the listener resources (LDS) that gRPC clients request by the name of their target. */
public final class ApiListenerBuilder {
    /** The config source for resources that come over the same ADS stream. */
    public static final ConfigSource SAME_STREAM = ConfigSource.newBuilder()
            .setAds(AggregatedConfigSource.getDefaultInstance())
            .setResourceApiVersion(ApiVersion.V3)
            .build();

    public static final String FAULT = "envoy.filters.http.fault";

    private ApiListenerBuilder() {}

    /** A listener that refers to the route table of the same name. */
    static Listener of(ResourceName name) {
        HttpConnectionManager manager = HttpConnectionManager.newBuilder()
                .setStatPrefix(name.service())
                .setRds(Rds.newBuilder().setConfigSource(SAME_STREAM).setRouteConfigName(name.written()))
                // Has no effect on routes without fault injection.
                .addHttpFilters(filter(FAULT, HTTPFault.getDefaultInstance()))
                .addHttpFilters(filter("envoy.filters.http.router", Router.getDefaultInstance()))
                .build();
        return Listener.newBuilder()
                .setName(name.written())
                .setApiListener(ApiListener.newBuilder().setApiListener(Any.pack(manager)))
                .build();
    }

    public static HttpFilter filter(String name, Message config) {
        return HttpFilter.newBuilder()
                .setName(name)
                .setTypedConfig(Any.pack(config))
                .build();
    }
}
