package dev.store.server.mesh.traffic;

import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.mesh.gateway.GatewayCertificates;
import dev.store.server.mesh.gateway.GatewayParser;
import dev.store.server.mesh.gateway.GatewayView;
import dev.store.server.mesh.policy.TrafficPolicies;
import java.util.List;

/** The server module for gateways: their view, and the {@code store.v1.Gateway} service that gets and explains them. */
public final class GatewayModule implements ServerModule {

    private final GatewayParser parser;
    private final GatewayView gateways;
    private final GatewayCertificates certificates;
    private final TrafficPolicies policies;
    private final ServiceDirectory services;

    /** Creates the module from the views that it shares with other modules. */
    public GatewayModule(
            GatewayParser parser,
            GatewayView gateways,
            GatewayCertificates certificates,
            TrafficPolicies policies,
            ServiceDirectory services) {
        this.parser = parser;
        this.gateways = gateways;
        this.certificates = certificates;
        this.policies = policies;
        this.services = services;
    }

    @Override
    public List<RecordView> views() {
        return List.of(gateways);
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        ports.grpc().add(new GatewayService(parser, gateways, policies, services, context).bound());
    }

    public GatewayView gateways() {
        return gateways;
    }

    public GatewayCertificates certificates() {
        return certificates;
    }
}
