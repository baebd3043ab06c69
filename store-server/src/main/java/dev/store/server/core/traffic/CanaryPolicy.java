package dev.store.server.core.traffic;

import dev.store.api.v1.TrafficVersion;
import dev.store.server.core.canary.CanaryRule;

/**
 * The canary version of a traffic policy, which applies only to some callers.
 *
 * @param rule selects those callers
 * @param ruleBytes the stored size of the rule
 */
public record CanaryPolicy(TrafficVersion version, CanaryRule rule, int ruleBytes) {}
