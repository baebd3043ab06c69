package dev.store.server.core.gateway;

import dev.store.api.configuration.Draft;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.GatewayIssuer;
import dev.store.api.v1.GatewayListener;
import dev.store.api.v1.GatewayRoute;
import dev.store.api.v1.GatewaySpec;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.core.records.ContentRule;
import dev.store.server.core.records.ServiceDirectory;
import dev.store.server.core.traffic.PolicyDocument;
import dev.store.server.core.traffic.TrafficPolicies;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Validates gateways when they are published as configuration entries of the group {@value GatewayParser#GROUP}. Besides
 * being valid in itself, a gateway needs its certificates, its target services and ports of its own.
 */
public final class GatewayPublication implements ContentRule {

    private final GatewayParser parser;
    private final GatewayView gateways;
    private final GatewayCertificates certificates;
    private final TrafficPolicies policies;
    private final ServiceDirectory services;

    /** A service that a gateway sends requests to. */
    private record Target(String namespace, String service) {}

    /** Creates the rule from the views that it consults. */
    public GatewayPublication(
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
    public String group() {
        return GatewayParser.GROUP;
    }

    @Override
    public void check(Draft draft) {
        GatewaySpec spec = read(draft);
        PolicyDocument document = GatewayParser.document(draft.name());
        Set<String> required = EffectiveRoute.of(spec).stream()
                .flatMap(route -> route.jwt().stream())
                .collect(Collectors.toSet());
        spec.getIssuersList().stream()
                .map(GatewayIssuer::getName)
                .filter(issuer -> !required.contains(issuer))
                .forEach(issuer -> document.problem(
                        "issuers." + issuer,
                        "no route requires its tokens (expected: jwt: " + issuer
                                + " in the gateway, a host or a route)"));
        certificates.check(spec, document);
        document.throwIfInvalid();
    }

    @Override
    public Optional<String> newFeature(Draft draft) {
        return Optional.of("gateway " + draft.name());
    }

    private GatewaySpec read(Draft draft) {
        return parser.read(draft.name(), draft.type(), draft.content());
    }

    @Override
    public void authorize(String namespace, Draft draft, Consumer<RequiredPermission> require) {
        targets(namespace, read(draft)).forEach((target, position) -> {
            try {
                require.accept(RequiredPermission.read(
                        AccessKind.ACCESS_KIND_SERVICES, target.namespace, NameRange.of(target.service)));
            } catch (StoreException e) {
                throw new StoreException(
                        e.code(), "gateway " + draft.name() + ": " + position + ": " + e.getMessage(), e.details(), e);
            }
        });
    }

    @Override
    public boolean checkTogether(String namespace, List<Draft> drafts, Consumer<String> requireWrite) {
        List<GatewaySpec> specs = drafts.stream().map(this::read).toList();
        Set<String> replaced = drafts.stream().map(Draft::name).collect(Collectors.toSet());
        List<GatewaySpec> all = new ArrayList<>(specs);
        gateways.gateways(namespace).forEach((name, stored) -> {
            if (!replaced.contains(name)) {
                stored.specs().forEach(all::add);
            }
        });
        for (GatewaySpec spec : specs) {
            PolicyDocument document = GatewayParser.document(spec.getGateway());
            all.stream()
                    .filter(other -> !other.getGateway().equals(spec.getGateway()))
                    .forEach(other -> checkPorts(spec, other, document));
            document.throwIfInvalid();
        }
        return true;
    }

    /** A target that the gateway already has is not checked again, so a service's outage blocks no other change. */
    @Override
    public void checkServices(String namespace, Draft draft) {
        GatewaySpec spec = read(draft);
        PolicyDocument document = GatewayParser.document(draft.name());
        Map<Target, String> added = targets(namespace, spec);
        Stream.ofNullable(gateways.gateways(namespace).get(spec.getGateway()))
                .flatMap(StoredGateway::specs)
                .forEach(before ->
                        added.keySet().removeAll(targets(namespace, before).keySet()));
        added.forEach((target, position) -> {
            if (services.service(target.namespace, target.service) == null
                    && policies.policy(target.namespace, target.service) == null) {
                document.problem(
                        position,
                        "unknown service " + target.service + " in the namespace " + target.namespace
                                + " (expected: a service that is registered or has a traffic policy)");
            }
        });
        document.throwIfInvalid();
    }

    /** Envoy binds with SO_REUSEPORT, so two gateways on one machine would silently share the port's connections. */
    private static void checkPorts(GatewaySpec spec, GatewaySpec other, PolicyDocument document) {
        for (int i = 0; i < spec.getListenersCount(); i++) {
            GatewayListener listener = spec.getListeners(i);
            if (other.getListenersList().stream().anyMatch(taken -> Listeners.overlap(listener, taken))) {
                document.problem(
                        "listeners[" + i + "].port",
                        listener.getPort() + " belongs to the gateway " + other.getGateway()
                                + " (expected: another port or address, or more hosts in that gateway)");
            }
        }
    }

    /** The targets and mirrors of a gateway, each with its first position. */
    private static Map<Target, String> targets(String namespace, GatewaySpec spec) {
        Map<Target, String> targets = new LinkedHashMap<>();
        for (EffectiveRoute effective : EffectiveRoute.of(spec)) {
            GatewayRoute route = effective.route();
            for (int i = 0; i < route.getTargetsCount(); i++) {
                targets.putIfAbsent(
                        new Target(
                                effective.namespace(namespace),
                                route.getTargets(i).getService()),
                        effective.position() + ".targets[" + i + "].service");
            }
            if (route.hasMirror()) {
                targets.putIfAbsent(
                        new Target(
                                effective.namespace(namespace),
                                route.getMirror().getService()),
                        effective.position() + ".mirror.service");
            }
        }
        return targets;
    }
}
