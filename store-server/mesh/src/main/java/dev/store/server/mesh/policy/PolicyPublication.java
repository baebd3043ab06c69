package dev.store.server.mesh.policy;

import dev.store.api.configuration.Draft;
import dev.store.api.internal.WorkBudget;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.server.configuration.content.rules.ContentRule;
import dev.store.server.configuration.content.rules.Publisher;
import dev.store.server.configuration.content.rules.ReleaseStep;
import dev.store.server.discovery.directory.ServiceDirectory;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Validates traffic policies when they are published as configuration entries of the group {@value PolicyParser#GROUP}.
 * Each entry must be a valid policy, and must not use a host name, a service or an identity of another team.
 */
public final class PolicyPublication implements ContentRule {
    private final PolicyParser parser;
    private final TrafficPolicies policies;
    private final ServiceDirectory services;
    private final BiFunction<String, Predicate<String>, Set<String>> claimHeaders;
    private final Function<String, List<String>> aliases;

    /**
     * Creates the rule from the views that it consults.
     *
     * @param claimHeaders the headers in which gateways pass claims to the matching services of a namespace
     * @param aliases all names of the sidecars' certificates that are valid for a name
     */
    public PolicyPublication(
            PolicyParser parser,
            TrafficPolicies policies,
            ServiceDirectory services,
            BiFunction<String, Predicate<String>, Set<String>> claimHeaders,
            Function<String, List<String>> aliases) {
        this.aliases = aliases;
        this.claimHeaders = claimHeaders;
        this.parser = parser;
        this.policies = policies;
        this.services = services;
    }

    @Override
    public String group() {
        return PolicyParser.GROUP;
    }

    @Override
    public void check(Draft draft) {
        var _ = parser.readDraft(draft.name(), draft.type(), draft.content(), note -> {});
    }

    @Override
    public void authorize(String namespace, Draft draft, Publisher publisher) {
        TrafficPolicy policy = read(draft);
        TargetConsent consent = TargetConsent.ofPolicy(policies, publisher, namespace, draft.name());
        IdentityHeaders identity = identityHeaders(namespace, draft.name(), policy);
        PolicyDocument document = new PolicyDocument("traffic policy of " + draft.name());
        for (int i = 0; i < policy.getRoutesCount(); i++) {
            consent.checkRoute("routes[" + i + "]", namespace, policy.getRoutes(i));
            identity.refuseChanges("routes[" + i + "]", policy.getRoutes(i).getRequestHeaders(), document);
        }
        new IndirectTargets(policies, consent, namespace, policy).check(aliases);
        document.read(parser.tree(draft.name(), draft.type(), draft.content()), TrafficPolicy.newBuilder());
        // A policy's routes lift no protection, so a section whose lines are all commented out is harmless.
        document.refuseEmptyConditions(/* sections= */ false);
        document.throwIfInvalid();
    }

    @Override
    public List<String> lostProtection(String namespace, String name, ReleaseStep step, @Nullable Draft draft) {
        return step.compare(
                policies.stable(namespace, name),
                policies.canary(namespace, name),
                draft == null ? TrafficPolicy.getDefaultInstance() : read(draft),
                PolicyProtection::lost);
    }

    /** Only gateways that reach the same services count. Otherwise any team could reserve a header that another one uses. */
    private IdentityHeaders identityHeaders(String namespace, String service, TrafficPolicy policy) {
        if (policy.getRoutesList().stream().noneMatch(TrafficRoute::hasRequestHeaders)) {
            return new IdentityHeaders(Set.of());
        }
        Set<String> receivers = new HashSet<>(Set.of(service));
        policy.getRoutesList().stream()
                .flatMap(TrafficPolicies::targets)
                .distinct()
                .forEach(target -> receivers.addAll(policies.reachableFrom(namespace, target)));
        return new IdentityHeaders(claimHeaders.apply(
                namespace, target -> !Collections.disjoint(receivers, policies.reachableFrom(namespace, target))));
    }

    private TrafficPolicy read(Draft draft) {
        return parser.read(draft.name(), draft.type(), draft.content());
    }

    @Override
    public boolean checkTogether(String namespace, List<Draft> drafts, Consumer<String> requireWrite) {
        List<TrafficPolicy> proposed = drafts.stream().map(this::read).toList();
        HostOwnership ownership = new HostOwnership(policies, services, namespace, requireWrite);
        return WorkBudget.limit(
                "checking the hosts of the traffic policies", WorkBudget.STEPS, () -> ownership.check(proposed));
    }
}
