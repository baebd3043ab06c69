package dev.store.server.core.traffic;

import dev.store.api.v1.TrafficVersion;
import dev.store.server.core.canary.GrayRule;

/**
 * A version of a policy that only some callers follow.
 *
 * @param rule chooses them
 * @param ruleBytes the size of the rule as it is stored
 */
public record GrayPolicy(TrafficVersion version, GrayRule rule, int ruleBytes) {}
