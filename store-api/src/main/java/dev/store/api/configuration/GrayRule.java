package dev.store.api.configuration;

import dev.store.api.v1.ConfigGrayRule;
import java.util.List;

/**
 * A canary rule, which selects the instances of a canary release. An instance must match all of its conditions.
 * Immutable; each method returns a new one.
 */
public final class GrayRule {
    private final ConfigGrayRule rule;

    private GrayRule(ConfigGrayRule rule) {
        this.rule = rule;
    }

    /** Instances with one of these ids. */
    public static GrayRule instances(String... ids) {
        return new GrayRule(
                ConfigGrayRule.newBuilder().addAllInstances(List.of(ids)).build());
    }

    /** A percentage of the instances, 1 to 100. */
    public static GrayRule percent(int percent) {
        return new GrayRule(ConfigGrayRule.newBuilder().setPercent(percent).build());
    }

    /** Instances with a label. */
    public static GrayRule label(String name, String value) {
        return new GrayRule(ConfigGrayRule.newBuilder().putLabels(name, value).build());
    }

    /** Instances in one of these address ranges, such as {@code 10.1.0.0/16}. */
    public static GrayRule addresses(String... cidrs) {
        return new GrayRule(
                ConfigGrayRule.newBuilder().addAllCidrs(List.of(cidrs)).build());
    }

    /** Adds the conditions of another rule. */
    public GrayRule and(GrayRule other) {
        return new GrayRule(rule.toBuilder().mergeFrom(other.rule).build());
    }

    ConfigGrayRule toProto() {
        return rule;
    }
}
