package dev.store.cli.configuration;

import dev.store.api.v1.ConfigGrayRule;
import dev.store.cli.command.NamedValues;
import dev.store.cli.command.PercentConverter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options that select the instances of a canary release. */
final class ConfigGrayRuleOptions {
    @Option(
            names = "--percent",
            converter = PercentConverter.class,
            paramLabel = "N",
            order = 10,
            description =
                    "Percentage of instances, 1 to 100. A larger percentage includes the instances of a smaller one.")
    int percent;

    @Option(
            names = "--instance",
            paramLabel = "ID",
            order = 11,
            description = "Select this instance; may be repeated, and any one must match.")
    List<String> instances = new ArrayList<>();

    @Option(
            names = "--for-label",
            parameterConsumer = NamedValues.class,
            paramLabel = "NAME=VALUE",
            order = 12,
            description = "Select instances with this label; may be repeated, and all must match.")
    Map<String, String> labels = new LinkedHashMap<>();

    @Option(
            names = "--cidr",
            paramLabel = "RANGE",
            order = 13,
            description = "Select instances in this address range, such as 10.1.0.0/16; may be repeated.")
    List<String> cidrs = new ArrayList<>();

    ConfigGrayRule rule() {
        ConfigGrayRule rule = ConfigGrayRule.newBuilder()
                .setPercent(percent)
                .addAllInstances(instances)
                .putAllLabels(labels)
                .addAllCidrs(cidrs)
                .build();
        if (rule.equals(ConfigGrayRule.getDefaultInstance())) {
            throw new IllegalArgumentException(
                    "rule: missing (expected: --percent, --instance, --for-label or --cidr)");
        }
        return rule;
    }
}
