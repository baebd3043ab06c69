package dev.store.server.mesh.xds;

import dev.store.server.discovery.DiscoveryModule;
import dev.store.server.kernel.module.Adapter;
import dev.store.server.kernel.module.Assembly;
import dev.store.server.mesh.traffic.GatewayModule;
import dev.store.server.mesh.traffic.TrafficModule;
import java.util.List;

/** Serves xDS to Envoy and gRPC. */
public final class XdsAdapter extends Adapter {
    public XdsAdapter() {
        super("xds", "xDS");
    }

    @Override
    protected List<String> grpcPrefixes() {
        return List.of("envoy.service.", "store.v1.Xds/");
    }

    @Override
    protected List<String> httpPaths() {
        return List.of("/api/v1/xds/", "/sd/prometheus/proxies");
    }

    @Override
    public void install(Assembly node) {
        GatewayModule gateways = node.get(GatewayModule.class);
        TrafficModule traffic = node.get(TrafficModule.class);
        XdsModule xds = new XdsModule(
                node.get(DiscoveryModule.class).known().withReserve(),
                traffic.policies(),
                gateways.gateways(),
                gateways.certificates(),
                node.threads().watches());
        traffic.addCallers(xds.callers());
        node.add(xds);
    }

    @Override
    protected void installDisabled(Assembly node) {
        super.installDisabled(node);
        node.add(new DisabledXds(node.get(GatewayModule.class).certificates()));
    }
}
