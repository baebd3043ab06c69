package dev.store.bench;

import dev.store.bench.report.Report;
import dev.store.bench.report.Section;
import dev.store.bench.stats.Json;
import dev.store.bench.stats.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code bench report}: a fixed set of measurements of Store's own API. */
@Command(
        name = "report",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Runs a fixed set of workloads on fresh three-node clusters, and writes a report.")
final class ReportCommand implements Callable<Integer> {
    @Parameters(
            arity = "0..*",
            description =
                    "Sections to run: throughput, single, faces (services, configuration and locks), memory. Default: all.")
    private List<String> sections = List.of();

    @Option(names = "--seconds", description = "Length of each measurement interval.")
    private int seconds = 20;

    @Option(names = "--warmup", description = "Seconds of warm-up before each interval.")
    private int warmUp = 20;

    @Option(names = "--keys", description = "Number of keys in the memory section.")
    private long keys = 1_000_000;

    @Option(
            names = "--jvm",
            description = "JVM flags that replace the nodes' default heap and garbage collector flags.")
    private String jvmOptions = "";

    @Option(names = "--file", description = "Path of the Markdown report. A JSON copy is written next to it.")
    private Path file = Path.of("target", "bench-report.md");

    @Override
    public Integer call() throws IOException {
        Report report = new Report(
                Checkout.find(), jvmOptions, Duration.ofSeconds(warmUp), Duration.ofSeconds(seconds), keys, System.err);
        for (Section section : wanted()) {
            report.measure(section);
        }
        String text = report.markdown(Machine.facts());
        Path target = file.toAbsolutePath();
        Files.createDirectories(target.getParent());
        Files.writeString(target, text);
        Files.writeString(
                target.resolveSibling(target.getFileName() + ".json"), Json.of(report.asMap(Machine.facts())) + "\n");
        System.out.println(text);
        System.err.println("bench: report written to " + target);
        return 0;
    }

    private Set<Section> wanted() {
        Set<Section> wanted = EnumSet.noneOf(Section.class);
        for (String name : sections) {
            try {
                wanted.add(Section.valueOf(name.toUpperCase(Locale.ROOT)));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "section: \"" + name + "\" (expected: throughput, single, faces or memory)", e);
            }
        }
        return wanted.isEmpty() ? EnumSet.allOf(Section.class) : wanted;
    }
}
