package dev.store.bench.interfaces;

import dev.store.bench.compare.BlockOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Times the scripts of one API on Store and on its real server, in turn, at a usual size and at ten times that. */
public final class InterfacesBenchmark {
    private static final DataSet USUAL = new DataSet(1);
    private static final DataSet LARGE = new DataSet(10);

    /** @param scripts the name of a resource */
    private record Subject(String scripts, Function<Testbed, Api> start) {}

    private static final Map<String, Subject> APIS = new TreeMap<>(Map.ofEntries(
            Map.entry("commands", new Subject("commands", StoreApi::commands)),
            Map.entry("consul", new Subject("consul", ConsulApi::http)),
            Map.entry("dns", new Subject("dns", ConsulApi::dns)),
            Map.entry("etcd", new Subject("etcd", EtcdApi::grpc)),
            Map.entry("etcd-json", new Subject("etcd", EtcdApi::json)),
            Map.entry("eureka", new Subject("eureka", EurekaApi::new)),
            Map.entry("grpc", new Subject("store", StoreApi::grpc)),
            Map.entry("json", new Subject("store", StoreApi::json)),
            Map.entry("nacos", new Subject("nacos", NacosApi::http)),
            Map.entry("nacos-grpc", new Subject("nacos-grpc", NacosApi::grpc)),
            Map.entry("spring", new Subject("spring", SpringApi::new)),
            Map.entry("zookeeper", new Subject("zookeeper", ZookeeperApi::new))));

    private final Path home;
    private final Pattern only;
    private final Duration time;
    private final Duration warmUp;

    /** Why each failed script has failed. */
    private final Map<String, String> failures = new LinkedHashMap<>();

    /** @param warmUp how long each JVM runs all scripts between their cold and their warm results */
    public InterfacesBenchmark(Path home, Pattern only, Duration time, Duration warmUp) {
        this.home = home;
        this.only = only;
        this.time = time;
        this.warmUp = warmUp;
    }

    public static Set<String> apis() {
        return APIS.keySet();
    }

    /** The scripts that have failed so far, each with its error. They are in no table. */
    public Map<String, String> failures() {
        return Collections.unmodifiableMap(failures);
    }

    /** Returns a table with the worst result first. */
    public String measure(String name) {
        Subject subject = Objects.requireNonNull(APIS.get(name));
        Map<Boolean, List<Script>> scripts = Script.of(subject.scripts).stream()
                .collect(Collectors.partitioningBy(script -> script.name().equals(Script.SET_UP)));
        Map<Script, List<List<Driver.Result>>> results = new LinkedHashMap<>();
        Objects.requireNonNull(scripts.get(false)).stream()
                .filter(script -> only.matcher(script.name()).find())
                .forEach(script -> results.put(script, new ArrayList<>()));
        try (Testbed testbed = new Testbed(home)) {
            Api api = subject.start.apply(testbed);
            api.seed(new DataSet(0), USUAL);
            Objects.requireNonNull(scripts.get(true)).forEach(script -> setUp(api, script));
            pass(name, api, USUAL, results);
            warmUp(api, results.keySet(), USUAL, warmUp);
            pass(name, api, USUAL, results);
            api.seed(USUAL, LARGE);
            // At both sizes, the timed requests find data that has been read before.
            warmUp(api, results.keySet(), LARGE, warmUp.dividedBy(3));
            pass(name, api, LARGE, results);
            testbed.checkAlive();
            List<ResultTable.Row> rows = new ArrayList<>();
            results.forEach((script, all) ->
                    rows.add(new ResultTable.Row(script.name(), all.getFirst(), all.get(1), all.getLast())));
            return new ResultTable(
                            name, api.targets().stream().map(Target::name).toList(), rows)
                    .render();
        }
    }

    private static void setUp(Api api, Script script) {
        for (Target target : api.targets()) {
            try (Driver driver = new Driver(target, 1)) {
                driver.runOnEach(script, USUAL);
            }
        }
    }

    private static void warmUp(Api api, Set<Script> scripts, DataSet data, Duration total) {
        for (Target target : api.warmingUp()) {
            for (Script script : scripts) {
                try (Driver driver = new Driver(target, script.clients(api.clients()))) {
                    var _ = driver.time(script, data, total.dividedBy(scripts.size()));
                } catch (CompletionException e) {
                    // The next pass reports a script that keeps failing.
                }
            }
        }
    }

    /** Adds one result for each target to each script, or removes the script if it fails. */
    private void pass(String name, Api api, DataSet data, Map<Script, List<List<Driver.Result>>> results) {
        System.err.println("bench: " + name + ", scale " + data.scale());
        int block = 0;
        for (Script script : List.copyOf(results.keySet())) {
            Map<Target, Driver.Result> byTarget = new HashMap<>();
            for (Target target : BlockOrder.of(api.targets(), block++)) {
                try (Driver driver = new Driver(target, script.clients(api.clients()))) {
                    byTarget.put(target, driver.time(script, data, time));
                } catch (CompletionException e) {
                    failures.put(name + ", " + script.name() + ", " + target.name(), String.valueOf(e.getCause()));
                    results.remove(script);
                }
            }
            results.computeIfPresent(script, (_, earlier) -> {
                earlier.add(api.targets().stream().map(byTarget::get).toList());
                return earlier;
            });
        }
    }
}
