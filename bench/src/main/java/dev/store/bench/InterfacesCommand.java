package dev.store.bench;

import dev.store.bench.interfaces.InterfacesBenchmark;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code bench interfaces}: times each route, method and command, beside the server that it replaces. */
@Command(
        name = "interfaces",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description =
                "Times each route, method and command on three Store nodes and, in turn, on the real server. A ratio is Store's rate"
                        + " divided by the peer's. The growth is that of Store's time at ten times the data, divided by that of the"
                        + " response. Run `tests/install-peers consul eureka-server config-server` and `bench/build-etcd` first.")
final class InterfacesCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "API",
            description =
                    "commands, consul, dns, etcd, etcd-json, eureka, grpc, json, nacos, nacos-grpc, spring or zookeeper.")
    private List<String> apis = List.copyOf(InterfacesBenchmark.apis());

    @Option(names = "--only", paramLabel = "REGEX", description = "Run only the requests whose name contains a match.")
    private Pattern only = Pattern.compile("");

    @Option(names = "--millis", description = "Length of each measurement interval.")
    private int millis = 400;

    @Option(names = "--warm-up", description = "Seconds of load on each JVM between the cold and the warm results.")
    private int warmUp = 15;

    @Override
    public Integer call() {
        if (!InterfacesBenchmark.apis().containsAll(apis)) {
            throw new IllegalArgumentException("expected: APIs among " + InterfacesBenchmark.apis());
        }
        InterfacesBenchmark benchmark =
                new InterfacesBenchmark(Checkout.find(), only, Duration.ofMillis(millis), Duration.ofSeconds(warmUp));
        apis.forEach(api -> System.out.println(benchmark.measure(api)));
        benchmark.failures().forEach((script, error) -> System.err.println("bench: failed: " + script + ": " + error));
        return benchmark.failures().isEmpty() ? 0 : 1;
    }
}
