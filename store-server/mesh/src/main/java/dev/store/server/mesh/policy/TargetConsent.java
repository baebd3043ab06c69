package dev.store.server.mesh.policy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficTarget;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.configuration.content.rules.Publisher;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks that a policy or a gateway may send traffic to other services. A proxy calls a route's target with the identity of its own
 * application, on a path that the route's author chooses. Every caller may read the target, so the author needs more: write
 * permission on the target or on its policy, or the consent of its owner.
 *
 * <p>If the target's policy has the field {@code consent}, only that counts, because {@link ConsentFilter} would stop any other
 * route. Otherwise the consent is a label of that policy, which is checked only here.
 */
public final class TargetConsent {
    private static final String LABEL = "routes-from";

    private record Service(String namespace, String name) {}

    private final TrafficPolicies policies;
    private final Publisher publisher;
    private final Service source;
    private final boolean isGateway;
    private final Set<Service> followed = new HashSet<>();

    private TargetConsent(TrafficPolicies policies, Publisher publisher, Service source, boolean isGateway) {
        this.policies = policies;
        this.publisher = publisher;
        this.source = source;
        this.isGateway = isGateway;
    }

    /** The check for the routes of a gateway. */
    public static TargetConsent ofGateway(
            TrafficPolicies policies, Publisher publisher, String namespace, String gateway) {
        return new TargetConsent(policies, publisher, new Service(namespace, gateway), true);
    }

    static TargetConsent ofPolicy(TrafficPolicies policies, Publisher publisher, String namespace, String service) {
        TargetConsent consent = new TargetConsent(policies, publisher, new Service(namespace, service), false);
        consent.followed.add(consent.source);
        return consent;
    }

    /** Checks the targets and the mirror of a route, and all services to which the targets' policies pass its requests on. */
    public void checkRoute(String position, String namespace, TrafficRoute route) {
        for (int i = 0; i < route.getTargetsCount(); i++) {
            TrafficTarget target = route.getTargets(i);
            String field = position + ".targets[" + i + "].service";
            check(field, namespace, target.getService());
            if (target.getSubset().isEmpty()) {
                follow(field, namespace, target.getService());
            }
        }
        check(position + ".mirror.service", namespace, route.getMirror().getService());
    }

    void follow(String position, String namespace, String first) {
        Deque<String> pending = new ArrayDeque<>(List.of(first));
        while (!pending.isEmpty()) {
            String service = pending.remove();
            if (!followed.add(new Service(namespace, service))) {
                continue;
            }
            String through = position + ", through the policy of " + service;
            for (TrafficPolicy policy :
                    List.of(policies.stable(namespace, service), policies.canary(namespace, service))) {
                for (TrafficRoute route : policy.getRoutesList()) {
                    TrafficPolicies.targets(route).forEach(target -> check(through, namespace, target));
                }
                ResolvedPolicy.leadsTo(policy).forEach(pending::add);
            }
        }
    }

    /** @param service empty for the service of the policy that names it */
    void check(String position, String namespace, String service) {
        Service target = new Service(namespace, service);
        if (service.isEmpty() || (!isGateway && target.equals(source))) {
            return;
        }
        RouteSource from = RouteSource.of(source.namespace, isGateway, source.name, namespace);
        String entry = PolicyParser.GROUP + "/" + service;
        String refusal = (isGateway ? "gateway " : "traffic policy of ") + source.name + ": " + position
                + ": sending traffic to " + service + " needs ";
        TrafficPolicy policy = policies.stable(namespace, service);
        if (from.isRefusedBy(policy)) {
            throw new StoreException(
                    ErrorCode.PERMISSION_DENIED, refusal + from.item() + " in consent.from of " + entry);
        }
        RequiredPermission onService =
                RequiredPermission.write(AccessKind.ACCESS_KIND_SERVICES, namespace, NameRange.of(service));
        RequiredPermission onPolicy =
                RequiredPermission.write(AccessKind.ACCESS_KIND_CONFIGURATION, namespace, NameRange.of(entry));
        if (policy.hasConsent()
                || publisher.has(onService)
                || publisher.has(onPolicy)
                || hasLabelOrRule(target, from)) {
            return;
        }
        try {
            publisher.require(onService);
        } catch (StoreException e) {
            throw new StoreException(
                    e.code(),
                    refusal + "write permission on that service or its policy, or the label " + LABEL + "="
                            + from.item() + " on " + entry + ": " + e.getMessage(),
                    e.details(),
                    e);
        }
    }

    private boolean hasLabelOrRule(Service target, RouteSource from) {
        String label = publisher
                .labels(target.namespace, PolicyParser.GROUP, target.name)
                .getOrDefault(LABEL, "");
        // A gateway calls with its own identity, so a rule that names it is consent. A policy uses the identity of its
        // callers.
        return from.isIn(List.of(label.split("[, ]+", -1)))
                || (isGateway
                        && from.namespace().isEmpty()
                        && policies.stable(target.namespace, target.name).getAuthorization().getAllowList().stream()
                                .anyMatch(rule -> rule.getFromList().contains(source.name)));
    }
}
