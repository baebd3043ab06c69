package dev.store.server.core.traffic;

import dev.store.api.configuration.Draft;
import dev.store.api.v1.TrafficPolicy;
import dev.store.server.core.records.ContentRule;
import dev.store.server.core.records.Publisher;
import dev.store.server.core.records.ReleaseStep;
import dev.store.server.core.records.ServiceDirectory;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Validates traffic policies when they are published as configuration entries of the group {@value PolicyParser#GROUP}.
 * Each entry must be a valid policy, and must not use a host name, a service or an identity of another team.
 */
public final class PolicyPublication implements ContentRule {
    private final PolicyParser parser;
    private final TrafficPolicies policies;
    private final ServiceDirectory services;
    private final Function<String, Set<String>> claimHeaders;

    /**
     * Creates the rule from the views that it consults.
     *
     * @param claimHeaders the headers in which gateways pass claims to the services of a namespace
     */
    public PolicyPublication(
            PolicyParser parser,
            TrafficPolicies policies,
            ServiceDirectory services,
            Function<String, Set<String>> claimHeaders) {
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
        var unused = parser.readDraft(draft.name(), draft.type(), draft.content(), note -> {});
    }

    @Override
    public Optional<String> newFeature(Draft draft) {
        return NewPolicyFields.firstIn(parser.tree(draft.name(), draft.type(), draft.content()))
                .map(field -> field + " in traffic policies");
    }

    @Override
    public void authorize(String namespace, Draft draft, Publisher publisher) {
        TrafficPolicy policy = read(draft);
        TargetConsent consent = TargetConsent.ofPolicy(policies, publisher, namespace, draft.name());
        IdentityHeaders identity = new IdentityHeaders(claimHeaders.apply(namespace));
        PolicyDocument document = new PolicyDocument("traffic policy of " + draft.name());
        for (int i = 0; i < policy.getRoutesCount(); i++) {
            consent.checkRoute("routes[" + i + "]", namespace, policy.getRoutes(i));
            identity.refuseChanges("routes[" + i + "]", policy.getRoutes(i).getRequestHeaders(), document);
        }
        new IndirectTargets(policies, consent, namespace, policy).check();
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

    private TrafficPolicy read(Draft draft) {
        return parser.read(draft.name(), draft.type(), draft.content());
    }

    @Override
    public boolean checkTogether(String namespace, List<Draft> drafts, Consumer<String> requireWrite) {
        return new HostOwnership(policies, services, namespace, requireWrite)
                .check(drafts.stream().map(this::read).toList());
    }
}
