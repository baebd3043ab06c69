package dev.store.server.service.traffic;

import dev.store.server.core.gateway.GatewayCertificates;
import dev.store.server.core.gateway.GatewayParser;
import dev.store.server.core.gateway.GatewayPublication;
import dev.store.server.core.gateway.GatewayView;
import dev.store.server.core.module.Assembly;
import dev.store.server.core.module.Feature;
import dev.store.server.core.records.ServiceDirectory;
import dev.store.server.core.traffic.PolicyParser;
import dev.store.server.core.traffic.PolicyPublication;
import dev.store.server.core.traffic.PolicyView;
import dev.store.server.service.configuration.ConfigModule;
import dev.store.server.service.discovery.DiscoveryModule;

/** Traffic policies and gateways. Both are entries of configuration, whose content this feature checks. */
public final class TrafficFeature implements Feature {
    @Override
    public void install(Assembly node) {
        ServiceDirectory known = node.get(DiscoveryModule.class).known();
        ServiceDirectory called = known.forCallers();
        PolicyParser policyParser = new PolicyParser(ConfigModule.trees());
        PolicyView policies = new PolicyView(policyParser);
        GatewayParser gatewayParser = new GatewayParser(ConfigModule.trees());
        GatewayView gateways = new GatewayView(gatewayParser);
        GatewayCertificates certificates = new GatewayCertificates();

        ConfigModule configuration = node.get(ConfigModule.class);
        configuration.addRule(
                new PolicyPublication(policyParser, policies, known, gateways::claimHeaders, certificates::aliases));
        configuration.addRule(new GatewayPublication(gatewayParser, gateways, certificates, policies, known));
        node.add(new TrafficModule(policyParser, policies, called));
        node.add(new GatewayModule(gatewayParser, gateways, certificates, policies, called));
    }
}
