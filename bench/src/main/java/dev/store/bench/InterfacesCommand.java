package dev.store.bench;

import dev.store.bench.interfaces.InterfacesBenchmark;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code bench interfaces}: times each route of the HTTP adapters beside the server that it replaces. */
@Command(
        name = "interfaces",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description =
                "Times each route of Consul's, Eureka's and Spring Cloud Config's API on three Store nodes and on the real server,"
                        + " in turn. A ratio is Store's rate divided by the peer's. The growth is that of Store's time at ten times the data,"
                        + " divided by that of the response. Run `tests/install-peers consul eureka-server config-server` first.")
final class InterfacesCommand implements Callable<Integer> {
    @Parameters(paramLabel = "API", description = "consul, eureka or spring.")
    private List<String> apis = List.copyOf(InterfacesBenchmark.apis());

    @Option(names = "--only", paramLabel = "REGEX", description = "Run only the requests whose name contains a match.")
    private Pattern only = Pattern.compile("");

    @Option(names = "--millis", description = "Length of each measurement interval.")
    private int millis = 700;

    @Option(names = "--passes", description = "How often all requests run at each size. The last time counts.")
    private int passes = 2;

    @Override
    public Integer call() {
        if (!InterfacesBenchmark.apis().containsAll(apis) || passes < 1) {
            throw new IllegalArgumentException(
                    "expected: APIs among " + InterfacesBenchmark.apis() + ", and at least one pass");
        }
        InterfacesBenchmark benchmark =
                new InterfacesBenchmark(Checkout.find(), only, Duration.ofMillis(millis), passes);
        apis.forEach(api -> System.out.println(benchmark.measure(api)));
        return 0;
    }
}
