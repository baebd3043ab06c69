package dev.store.server.core.traffic;

import dev.store.api.configuration.Draft;
import dev.store.server.core.records.ContentRule;
import dev.store.server.core.records.ServiceDirectory;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Validates traffic policies when they are published as configuration entries of the group {@value PolicyParser#GROUP}.
 * Each entry must be a valid policy, and must not claim a host name that belongs to another team.
 */
public final class PolicyPublication implements ContentRule {
    private final PolicyParser parser;
    private final TrafficPolicies policies;
    private final ServiceDirectory services;

    /** Creates the rule from the views that it consults. */
    public PolicyPublication(PolicyParser parser, TrafficPolicies policies, ServiceDirectory services) {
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
    public boolean checkTogether(String namespace, List<Draft> drafts, Consumer<String> requireWrite) {
        return new HostOwnership(policies, services, namespace, requireWrite)
                .check(drafts.stream()
                        .map(draft -> parser.read(draft.name(), draft.type(), draft.content()))
                        .toList());
    }
}
