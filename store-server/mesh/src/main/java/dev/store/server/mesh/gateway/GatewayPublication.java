package dev.store.server.mesh.gateway;

import dev.store.api.configuration.Draft;
import dev.store.api.error.StoreException;
import dev.store.api.internal.WorkBudget;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.GatewayIssuer;
import dev.store.api.v1.GatewayListener;
import dev.store.api.v1.GatewayRoute;
import dev.store.api.v1.GatewaySpec;
import dev.store.api.v1.GatewayVersion;
import dev.store.api.v1.TrafficRoute;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.configuration.content.rules.ContentRule;
import dev.store.server.configuration.content.rules.Publisher;
import dev.store.server.configuration.content.rules.ReleaseStep;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.mesh.policy.IdentityHeaders;
import dev.store.server.mesh.policy.PolicyDocument;
import dev.store.server.mesh.policy.TargetConsent;
import dev.store.server.mesh.policy.TrafficPolicies;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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
        PolicyDocument document = GatewayParser.document(draft.name());
        // Every member reads the stored gateway on the views' thread, so this budget also bounds that work.
        GatewaySpec spec = WorkBudget.limit(
                "checking the gateway " + draft.name(),
                WorkBudget.SHORT_STEPS,
                () -> parser.read(draft.name(), draft.type(), draft.content(), document));
        document.refuseIgnoredNames();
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

    private GatewaySpec read(Draft draft) {
        return parser.read(draft.name(), draft.type(), draft.content());
    }

    @Override
    public List<String> lostProtection(String namespace, String name, ReleaseStep step, @Nullable Draft draft) {
        StoredGateway stored = gateways.gateways(namespace).get(name);
        return step.compare(
                spec(stored == null ? null : stored.stable()),
                spec(
                        stored == null || stored.canary() == null
                                ? null
                                : stored.canary().version()),
                draft == null ? GatewaySpec.getDefaultInstance() : read(draft),
                GatewayProtection::lost);
    }

    private static GatewaySpec spec(@Nullable GatewayVersion version) {
        return version == null ? GatewaySpec.getDefaultInstance() : version.getSpec();
    }

    @Override
    public void authorize(String namespace, Draft draft, Publisher publisher) {
        PolicyDocument document = GatewayParser.document(draft.name());
        GatewaySpec spec = parser.read(draft.name(), draft.type(), draft.content(), document);
        requireRead(namespace, spec, publisher);
        TargetConsent consent = TargetConsent.ofGateway(policies, publisher, namespace, draft.name());
        IdentityHeaders identity = new IdentityHeaders(EffectiveRoute.claimHeaders(spec));
        for (EffectiveRoute effective : EffectiveRoute.of(spec)) {
            TrafficRoute route = EffectiveRoute.asTrafficRoute(effective.route());
            consent.checkRoute(effective.position(), effective.namespace(namespace), route);
            // A gateway may keep its own claims from a service.
            identity.refuseChanges(
                    effective.position(),
                    route.getRequestHeaders().toBuilder().clearRemove().build(),
                    document);
        }
        document.refuseEmptyConditions(/* sections= */ true);
        document.throwIfInvalid();
    }

    private static void requireRead(String namespace, GatewaySpec spec, Publisher publisher) {
        targets(namespace, spec).forEach((target, position) -> {
            try {
                publisher.require(RequiredPermission.read(
                        AccessKind.ACCESS_KIND_SERVICES, target.namespace, NameRange.of(target.service)));
            } catch (StoreException e) {
                throw new StoreException(
                        e.code(),
                        "gateway " + spec.getGateway() + ": " + position + ": " + e.getMessage(),
                        e.details(),
                        e);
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
