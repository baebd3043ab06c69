package dev.store.server.configuration.model;

/**
 * The parsed canary version of an entry, which applies only to some callers.
 *
 * @param rule selects those callers
 * @param ruleBytes the stored size of the rule
 */
public record CanaryVersion<V>(V version, CanaryRule rule, int ruleBytes) {}
