package dev.store.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs real callers under load through a rolling deployment, a killed instance, the loss of all local instances, the return and an
 * evacuation, and prints the count of each. The service has no traffic policy, and all requests are POSTs.
 */
@Timeout(1_200)
class FailoverLoadIT {
    private static final Path HOME = Distribution.find().home();

    /** A caller can still write to a pooled connection until its own process has seen that the connection is closed. */
    private static final long NOTICE_NANOS = Duration.ofMillis(250).toNanos();

    private record Interval(long fromNanos, long toNanos) {
        boolean overlaps(CallerLoad.Outcome outcome) {
            return outcome.endNanos() - fromNanos >= 0 && toNanos - outcome.startNanos() >= 0;
        }
    }

    @TempDir
    Path directory;

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final List<CallerLoad> callers = new ArrayList<>();
    private final Map<Integer, PeerProcess> local = new LinkedHashMap<>();
    private final List<Interval> kills = new ArrayList<>();

    /** From a kill until Store has noticed it. Traefik knows no more than Store. */
    private final List<Interval> undetected = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // the test starts it
    private Cluster eu;

    private int prometheus;

    @AfterEach
    void stop() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    @Test
    void storesOwnClientsAndEnvoyFailOnlyRequestsThatWereInFlightAtAKill() throws IOException {
        Set<Integer> remote = startRegions();
        startCallers();
        awaitServedBy(local.keySet());

        for (int old : List.copyOf(local.keySet())) {
            startLocal();
            Objects.requireNonNull(local.remove(old)).terminate(Await.TIMEOUT).join();
        }
        awaitServedBy(local.keySet());
        startLocal();
        kill(1);
        awaitServedBy(local.keySet());
        kill(2);
        awaitServedBy(remote);
        startLocal();
        startLocal();
        awaitServedBy(local.keySet());

        Await.until(Await.TIMEOUT, "the targets of Prometheus", () -> scraped().equals(local.keySet()));
        store(eu, "region evacuate");
        awaitServedBy(remote);
        // Prometheus applies changes every 5 s.
        long evacuated = System.nanoTime();
        while (System.nanoTime() - evacuated < Duration.ofSeconds(7).toNanos()) {
            awaitServedBy(remote);
            assertThat(scraped()).isEqualTo(local.keySet());
        }
        store(eu, "region evacuate --end");
        awaitServedBy(local.keySet());
        check();
    }

    private void check() {
        callers.forEach(CallerLoad::close);
        for (CallerLoad caller : callers) {
            List<CallerLoad.Outcome> all = caller.outcomes();
            System.out.println(caller.name + ": "
                    + all.stream().filter(one -> !one.succeeded()).count() + " of " + all.size() + " failed");
        }
        assertThat(callers)
                .allSatisfy(caller -> assertThat(caller.outcomes())
                        .as(caller.name)
                        .filteredOn(one -> !one.succeeded())
                        .filteredOn(one -> (caller.name.equals("traefik") ? undetected : kills)
                                .stream().noneMatch(time -> time.overlaps(one)))
                        .isEmpty());
    }

    private Set<Integer> startRegions() {
        eu = Cluster.start(1, Map.of("cluster.region", "eu"));
        open.push(eu);
        Cluster us = Cluster.start(1, Map.of("cluster.region", "us"));
        open.push(us);
        Set<Integer> remote = Stream.generate(Ports::free).limit(2).collect(Collectors.toSet());
        remote.forEach(port -> python(us, port, "instance"));
        startLocal();
        startLocal();
        Await.until(Await.TIMEOUT, "the remote instances", () -> resolved(us).equals(remote));
        store(eu, "region add us " + us.endpoints() + " --plaintext");
        store(eu, "region import us --service pay");
        store(eu, "service policy pay --failover us --failover-return 2s");
        return remote;
    }

    private void startCallers() throws IOException {
        String spring = HOME.resolve("clients/spring/target/classes") + ":"
                + Files.readString(HOME.resolve("clients/spring/target/example-classpath.txt"))
                        .strip();
        String java = Path.of(System.getProperty("java.home"), "bin") + "/java";
        run(eu, caller("spring"), """
                "$1c" -proc:none -cp "$2" -d classes "$3" &&
                exec "$1" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "classes:$2" dev.store.example.SpringCaller \
                  --server.address=127.0.0.1 --server.port=$0 --store.discovery.register=false --store.timeout=1m""", java, spring, HOME + "/tests/e2e/src/test/resources/callers/SpringCaller.java");
        python(eu, caller("python"), "caller");
        run(
                eu,
                caller("go"),
                "go build -C \"$1\" -o \"$PWD/caller\" ./internal/caller && exec ./caller $0",
                HOME + "/clients/go");
        int envoy = caller("envoy");
        store(eu, "xds bootstrap --for envoy --service pay --listen 127.0.0.1:" + envoy + " > envoy.json");
        run(
                eu,
                envoy,
                "exec \"$1\" -c envoy.json --disable-hot-restart --concurrency 1 -l warn",
                PeerProcess.program("envoy"));
        run(eu, caller("traefik"), """
                exec "$1" --global.checkNewVersion=false --global.sendAnonymousUsage=false --entrypoints.web.address=127.0.0.1:$0 \
                  --providers.consulcatalog.endpoint.address=$STORE_ENDPOINTS --providers.consulcatalog.watch=true""", PeerProcess.program("traefik"));
        Files.writeString(directory.resolve("prometheus.yml"), """
                scrape_configs: [{job_name: pay, consul_sd_configs: [{server: '%s', services: [pay], refresh_interval: 1s}]}]
                """.formatted(eu.endpoints()));
        prometheus = Ports.free();
        run(eu, prometheus, "exec \"$1\" --web.listen-address=127.0.0.1:$0", PeerProcess.program("prometheus"));
        for (CallerLoad caller : callers) {
            Await.until(Duration.ofMinutes(2), "the start of " + caller.name, () -> {
                CallerLoad.Outcome first = caller.send();
                if (!first.succeeded()) {
                    // Await repeats the probe, and shows this message if it times out.
                    throw new IllegalStateException(first.body());
                }
                return true;
            });
        }
        callers.forEach(CallerLoad::start);
    }

    private int caller(String name) {
        int port = Ports.free();
        callers.add(new CallerLoad(name, port));
        open.push(callers.getLast());
        return port;
    }

    private void startLocal() {
        int port = Ports.free();
        local.put(port, python(eu, port, "instance"));
        Await.until(Duration.ofMinutes(5), "a new instance", () -> resolved(eu).contains(port));
    }

    private void kill(int count) {
        List<Integer> ports = local.keySet().stream().limit(count).toList();
        long start = System.nanoTime();
        ports.forEach(port -> Objects.requireNonNull(local.remove(port)).kill());
        kills.add(new Interval(start, System.nanoTime() + NOTICE_NANOS));
        Await.until(Await.TIMEOUT, "the expiry", () -> Collections.disjoint(resolved(eu), ports));
        // Traefik applies changes at most every two seconds.
        undetected.add(
                new Interval(start, System.nanoTime() + Duration.ofSeconds(4).toNanos()));
    }

    /** Waits until only these instances have answered each caller's last requests, which began after this call. */
    private void awaitServedBy(Set<Integer> ports) {
        long start = System.nanoTime();
        for (CallerLoad caller : callers) {
            Await.until(
                    Await.TIMEOUT,
                    caller.name + " to reach only " + ports,
                    () -> caller.outcomes().reversed().stream()
                                    .takeWhile(one -> one.startNanos() - start > 0
                                            && one.succeeded()
                                            && ports.contains(Integer.valueOf(one.body())))
                                    .count()
                            >= 40);
        }
    }

    private Set<Integer> resolved(Cluster cluster) {
        return ports("http://" + cluster.endpoints() + "/v1/health/service/pay?passing", "\"Port\":(\\d+)");
    }

    private Set<Integer> scraped() {
        return ports(
                "http://127.0.0.1:" + prometheus + "/api/v1/targets?state=active", "\"instance\":\"[\\d.]+:(\\d+)");
    }

    private static Set<Integer> ports(String url, String pattern) {
        try (InputStream in = URI.create(url).toURL().openStream()) {
            return Pattern.compile(pattern)
                    .matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .map(match -> Integer.valueOf(match.group(1)))
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private PeerProcess python(Cluster cluster, int port, String role) {
        String script = "PYTHONPATH=$1/src exec \"$(\"$1/environment\" test)\" -B \"$1/tests/programs/pay.py\" $0 $2";
        return run(cluster, port, script, HOME + "/clients/python", role);
    }

    /** Starts a script whose {@code $0} is the port. */
    private PeerProcess run(Cluster cluster, int port, String script, String... arguments) {
        List<String> command = new ArrayList<>(List.of("bash", "-c", script, String.valueOf(port)));
        command.addAll(List.of(arguments));
        PeerProcess process = PeerProcess.start(
                command,
                Map.of("STORE_ENDPOINTS", cluster.endpoints(), "STORE_TIMEOUT", "60s"),
                directory.resolve(port + ".log"));
        open.push(process);
        return process;
    }

    private void store(Cluster cluster, String line) {
        StoreCommand.Result result = cluster.command(directory).shell("bin/store " + line);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }
}
