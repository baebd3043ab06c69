package dev.store.bench;

import dev.store.bench.compare.Scenario;
import dev.store.bench.compare.SessionComparison;
import dev.store.bench.compare.Summary;
import dev.store.bench.compare.SystemUnderTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench zookeeper}: produces the comparison with ZooKeeper in docs/internals/performance.md. */
@Command(
        name = "zookeeper",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Benchmarks ZooKeeper and Store's ZooKeeper port on fresh three-node clusters, and prints two"
                + " tables: requests from ZooKeeper's Java client, cold and warm, and many idle sessions across the"
                + " loss of the leader. The exit code is 1 if Store loses a session or an event.")
final class ZookeeperCommand implements Callable<Integer> {
    @Option(
            names = "--systems",
            split = ",",
            defaultValue = "zookeeper,store-zookeeper",
            description = "zookeeper, store-zookeeper. Factors are relative to the first.")
    private List<String> systems = List.of();

    @Option(
            names = "--blocks",
            description = "Number of repetitions of the requests; 0 skips them. The order of the systems alternates.")
    private int blocks = 3;

    @Option(names = "--warmup", description = "Seconds of writes between the cold and the warm measurements.")
    private int warmUp = 60;

    @Option(names = "--seconds", description = "Length of each measurement interval.")
    private int seconds = 10;

    @Option(names = "--sessions", description = "Number of idle sessions; 0 skips them. They are measured once.")
    private int sessions = 10_000;

    @Option(names = "--session-timeout", description = "Their timeout in seconds, from 4 to 40. Kafka's is 18.")
    private int sessionTimeout = 18;

    @Option(
            names = "--profile",
            description = "Also print CPU time, allocation and context switches per request, by thread group.")
    private boolean profile;

    @Override
    public Integer call() {
        if (blocks < 0 || sessions < 0 || (blocks == 0 && sessions == 0)) {
            throw new IllegalArgumentException("--blocks and --sessions must be at least 0, and one of them above 0");
        }
        List<SystemUnderTest> peers = systems.stream().map(SystemUnderTest::of).toList();
        // Created first, so that invalid options fail before the long run.
        SessionComparison idle =
                new SessionComparison(Checkout.find(), peers, sessions, Duration.ofSeconds(sessionTimeout), System.err);
        if (blocks > 0) {
            Summary.Options options = new Summary.Options(
                    Checkout.find(),
                    peers,
                    List.of(Scenario.ZNODES),
                    blocks,
                    Duration.ofSeconds(warmUp),
                    Duration.ofSeconds(seconds),
                    profile);
            System.out.println(new Summary(options, System.err).run() + "\n");
        }
        if (sessions == 0) {
            return 0;
        }
        SessionComparison.Result result = idle.run();
        System.out.println(result.table());
        return result.storeLostNothing() ? 0 : 1;
    }
}
