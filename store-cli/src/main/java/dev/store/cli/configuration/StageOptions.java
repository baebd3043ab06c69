package dev.store.cli.configuration;

import com.google.common.base.Splitter;
import dev.store.api.Limits;
import dev.store.api.v1.ConfigStage;
import dev.store.api.v1.ConfigStages;
import dev.store.cli.command.Durations;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that make a plan a staged release. */
final class StageOptions {
    private static final Pattern STAGE = Pattern.compile("(\\d{1,9}) ?(%?)");
    private static final ConfigStage ALL =
            ConfigStage.newBuilder().setPercent(100).build();

    @Option(
            names = "--stages",
            paramLabel = "LIST",
            order = 15,
            description =
                    "Release in stages, such as 1,10%%,all. A rejection or a failing instance restores the old versions.")
    @Nullable
    String stages;

    @Option(
            names = "--soak",
            paramLabel = "TIME",
            order = 16,
            description = "How long the instances of each stage must run the release and stay healthy. Default: 1m.")
    @Nullable
    String soak;

    @Option(
            names = "--gate",
            paramLabel = "COMMAND",
            order = 17,
            description =
                    "A shell command that runs after each stage's soak time. Unless it exits with 0, the release is aborted.")
    @Nullable
    String gate;

    /** Returns null if the plan is applied at once. */
    @Nullable
    ConfigStages parse() {
        if (stages == null) {
            if (soak != null || gate != null) {
                throw new IllegalArgumentException(
                        (soak != null ? "--soak" : "--gate") + " without --stages (expected: both)");
            }
            return null;
        } else if (gate != null && gate.isBlank()) {
            // An unset shell variable must not pass every stage.
            throw new IllegalArgumentException("--gate: empty (expected: a command)");
        }
        List<ConfigStage> sizes = new ArrayList<>(Splitter.on(',')
                .trimResults()
                .splitToStream(stages)
                .map(this::stage)
                .toList());
        if (!sizes.getLast().equals(ALL)) {
            sizes.add(ALL);
        }
        for (int i = 1; i < sizes.size(); i++) {
            ConfigStage before = sizes.get(i - 1);
            ConfigStage next = sizes.get(i);
            if (before.equals(ALL)
                    || (before.hasPercent() == next.hasPercent()
                            && before.getPercent() + before.getInstances()
                                    >= next.getPercent() + next.getInstances())) {
                throw invalid();
            }
        }
        return ConfigStages.newBuilder()
                .addAllStages(sizes)
                .setSoakMs(Durations.parseMillis("--soak", soak == null ? "1m" : soak))
                .setGated(gate != null)
                .build();
    }

    private ConfigStage stage(String text) {
        Matcher size = STAGE.matcher(text.equalsIgnoreCase("all") ? "100%" : text);
        int number = size.matches() ? Integer.parseInt(size.group(1)) : 0;
        if (number == 0 || number > (size.group(2).isEmpty() ? Limits.CONFIG_STAGE_INSTANCES : 100)) {
            throw invalid();
        }
        return (size.group(2).isEmpty()
                        ? ConfigStage.newBuilder().setInstances(number)
                        : ConfigStage.newBuilder().setPercent(number))
                .build();
    }

    private IllegalArgumentException invalid() {
        return new IllegalArgumentException("--stages: \"" + stages
                + "\" (expected: rising numbers of instances or percentages, such as 1,10%,all)");
    }
}
