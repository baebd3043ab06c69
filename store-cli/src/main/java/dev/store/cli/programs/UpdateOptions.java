package dev.store.cli.programs;

import dev.store.api.client.DefaultInstanceId;
import dev.store.api.client.StoreClient;
import dev.store.api.v1.ConfigInstance;
import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.command.StreamCommand;
import dev.store.cli.configuration.ConfigIdentity;
import dev.store.cli.print.Text;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that {@code store render} and {@code store exec} share. */
final class UpdateOptions {
    private static final Duration LONGEST = Duration.ofDays(1);

    @Option(
            names = "--quiet-period",
            paramLabel = "TIME",
            order = 20,
            description = "Apply a change when no other has followed for this long. Default: 250ms.")
    String quietPeriod = "250ms";

    @Option(
            names = "--max-delay",
            paramLabel = "TIME",
            order = 21,
            description = "Apply a change after this long, even if others keep following. Default: 5s, or the quiet"
                    + " period if that is longer.")
    @Nullable
    String maxDelay;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            split = ",",
            order = 19,
            description =
                    "Active Spring profile, for YAML entries with profile documents; may be repeated. Default: only"
                            + " the documents without a condition.")
    List<String> profiles = new ArrayList<>();

    @Mixin
    final ConfigIdentity identity = new ConfigIdentity();

    Duration quietPeriod() {
        return duration("--quiet-period", quietPeriod);
    }

    Duration maxDelay() {
        return maxDelay != null
                ? duration("--max-delay", maxDelay)
                : Collections.max(List.of(Duration.ofSeconds(5), quietPeriod()));
    }

    /** Without an id, the instance would be missing from the rollout status and from canary releases by percentage. */
    Inputs inputs(StoreClient client, StreamCommand command) {
        ConfigInstance instance = identity.instance();
        if (instance.getId().isEmpty()) {
            Map<String, String> environment = command.context.environment();
            String id = DefaultInstanceId.fromEnvironment(environment)
                    .orElseGet(() -> DefaultInstanceId.ofProcess("store", environment));
            instance = instance.toBuilder().setId(id).build();
        }
        return new Inputs(
                client,
                instance,
                profiles.stream().map(String::strip).toList(),
                Duration.ofMillis(command.cluster.timeoutMillis()),
                log(command.context));
    }

    /** Prints messages to standard error. They can quote values, so control characters are escaped. */
    static Consumer<String> log(Context context) {
        return message -> context.err()
                .println("store: " + message.lines().map(Text::escapeControls).collect(Collectors.joining("\n  ")));
    }

    static Duration duration(String option, String text) {
        Duration duration = Duration.ofMillis(Durations.parseMillis(option, text));
        if (duration.isNegative() || duration.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(option + ": \"" + text + "\" (expected: 0s to 1d)");
        }
        return duration;
    }
}
