package dev.store.jepsen;

import dev.store.jepsen.run.Runner;
import dev.store.jepsen.run.SeededDefects;
import dev.store.jepsen.seededbugs.SeededBugRunner;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code jepsen seeded-bugs} command: put known bugs into the product, one at a time, and check that each is
 * detected.
 */
@Command(
        name = "seeded-bugs",
        mixinStandardHelpOptions = true,
        description = "Seed known bugs into the product, one at a time, and check that each is detected.")
final class SeededBugsCommand implements Callable<Integer> {
    @Mixin
    private RunOptions options = new RunOptions();

    @Mixin
    private NoSkipOption noSkip = new NoSkipOption();

    @Option(
            names = "--only",
            paramLabel = "REGEX",
            defaultValue = ".*",
            description = "Test only the bugs whose name matches.")
    private Pattern only = Pattern.compile(".*");

    @Option(
            names = "--time",
            paramLabel = "SECONDS",
            defaultValue = "20",
            description = "The duration of each run; some bugs get longer runs. Default: ${DEFAULT-VALUE}.")
    private int seconds;

    @Option(
            names = "--attempts",
            paramLabel = "N",
            defaultValue = "5",
            description = "The maximum number of runs per bug, each with a new seed. Default: ${DEFAULT-VALUE}.")
    private int attempts;

    @Override
    public Integer call() {
        noSkip.check();
        new Runner(System.out, options.namespaces(), SeededDefects.NONE).prepare();
        List<SeededBugRunner.Detection> catches = new SeededBugRunner(
                        System.out, options.namespaces(), seconds, attempts)
                .run(only, options.seed(), options.directory("seeded-bugs"));
        long caught = catches.stream().filter(SeededBugRunner.Detection::caught).count();
        System.out.println();
        catches.forEach(System.out::println);
        System.out.println(caught + " of " + catches.size() + " seeded bugs caught");
        return caught == catches.size() ? 0 : 1;
    }
}
