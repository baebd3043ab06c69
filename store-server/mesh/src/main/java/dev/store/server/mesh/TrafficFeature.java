package dev.store.server.mesh;

import dev.store.server.configuration.ConfigModule;
import dev.store.server.discovery.DiscoveryModule;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.kernel.module.Assembly;
import dev.store.server.kernel.module.Feature;
import dev.store.server.mesh.gateway.GatewayCertificates;
import dev.store.server.mesh.gateway.GatewayParser;
import dev.store.server.mesh.gateway.GatewayPublication;
import dev.store.server.mesh.gateway.GatewayView;
import dev.store.server.mesh.policy.PolicyParser;
import dev.store.server.mesh.policy.PolicyPublication;
import dev.store.server.mesh.policy.PolicyView;
import dev.store.server.mesh.traffic.GatewayModule;
import dev.store.server.mesh.traffic.TrafficModule;

/** Traffic policies and gateways. Both are entries of configuration, whose content this feature checks. */
public final class TrafficFeature implements Feature {
    @Override
    public void install(Assembly node) {
        ServiceDirectory known = node.get(DiscoveryModule.class).known();
        ServiceDirectory called = known.forCallers();
        PolicyParser policyParser = new PolicyParser(ConfigModule.trees());
        ServiceView services = node.get(DiscoveryModule.class).view();
        PolicyView policies = new PolicyView(policyParser, services::subsetsChanged);
        services.routeBy(policies::subsetsOf);
        GatewayParser gatewayParser = new GatewayParser(ConfigModule.trees());
        GatewayView gateways = new GatewayView(gatewayParser);
        GatewayCertificates certificates = new GatewayCertificates();

        ConfigModule configuration = node.get(ConfigModule.class);
        configuration.addRule(
                new PolicyPublication(policyParser, policies, known, gateways::claimHeaders, certificates::aliases));
        configuration.addRule(new GatewayPublication(gatewayParser, gateways, certificates, policies, known));
        node.add(new TrafficModule(
                policyParser, policies, node.get(DiscoveryModule.class), configuration.instanceVersions()));
        node.add(new GatewayModule(gatewayParser, gateways, certificates, policies, called));
    }
}
