package dev.store.bench.fleet;

import com.google.protobuf.ByteString;
import dev.store.bench.cluster.Cluster;
import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.compare.MedianRange;
import dev.store.bench.fleet.FleetOptions.Phase;
import dev.store.bench.stats.ProcessStats;
import dev.store.harness.Await;
import dev.store.harness.HarnessException;
import io.grpc.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One fleet on one fresh cluster, through all selected phases. A wait that times out is recorded, and the run continues. */
final class FleetRun implements AutoCloseable {
    private static final int WAVE = 25;
    private static final int PUBLICATIONS = 7;
    private static final int ENTRY_BYTES = 1_024;
    private static final int DESCRIBED_EXPIRIES = 100;
    private static final double MIB = 1 << 20;
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Cluster cluster;
    private final FleetSystem system;
    private final FleetOptions options;
    private final Consumer<String> progress;
    private final Generator generator;
    private final Fleet fleet;
    private final Operator operator;
    private final Map<Row, Double> results = new EnumMap<>(Row.class);
    private final List<Period> periods = new ArrayList<>();
    private Client administrator;

    /** The revisions since the previous period, and the instances that should have stayed healthy in them since a revision. */
    private record Period(Row row, long lastRevision, long endMillis, Map<String, Long> healthy) {}

    FleetRun(
            Cluster cluster,
            FleetSystem system,
            FleetOptions options,
            @Nullable String token,
            Consumer<String> progress) {
        this.cluster = cluster;
        this.system = system;
        this.options = options;
        this.progress = progress;
        generator = new Generator(
                cluster.endpoints(),
                cluster instanceof LocalCluster store ? store.nacosGrpcAddresses() : List.of(),
                cluster.administrator().caBundle());
        fleet = new Fleet(generator, system, options, token);
        operator = system.operator();
        administrator = operatorClient(0);
    }

    Map<Row, Double> run(int size) {
        if (options.nice) {
            cluster.lowerPriority();
        }
        // A closed socket keeps its file until the next turn of the loop, so some files must stay free.
        long spareFiles = Generator.MAX_CONNECTIONS - options.connections(system, size);
        generator.run(() -> generator.maxExtraConnections = spareFiles * 3 / 4);
        publish();
        Await.sleep(Duration.ofSeconds(options.warmUp));
        if (options.phases.contains(Phase.CONNECTIONS)) {
            for (Row row : List.of(Row.COLD_CONNECTION, Row.WARM_CONNECTION)) {
                put(row, ConnectionCost.measureMillis(cluster, generator, options.timeout));
                Await.sleep(PAUSE);
            }
        }
        long idleBytes = residentBytes();
        boolean allUp = start(size);
        if (!allUp) {
            overload(size);
        }
        if (options.phases.contains(Phase.STEADY)) {
            steady(idleBytes);
        }
        if (options.phases.contains(Phase.CONFIGURATION) && !options.heartbeatsOnly) {
            configuration();
        }
        endPeriod(Row.EXPIRED);
        if (options.phases.contains(Phase.DEPLOYMENT)) {
            deployment();
        }
        if (allUp && options.surplus > 0) {
            overload(size);
        }
        cluster.checkAlive();
        if (options.phases.contains(Phase.FAILOVER)) {
            long killed = kill(List.of((cluster.leader() + (options.killFollower ? 1 : 0)) % options.voters));
            recover(killed, Row.FAILOVER_TIME, Row.FAILOVER_BYTES, Row.FAILOVER_CONFIGURATION);
            awaitRenewals(Row.FAILOVER_EXPIRED);
        }
        if (options.phases.contains(Phase.RESTART)) {
            restart();
        }
        put(Row.GENERATOR_LAG, generator.get(() -> generator.longestLagNanos) / 1e9);
        Optional<Map<String, Long>> changes = healthChanges();
        fleet.kill();
        countExpiries(changes);
        return results;
    }

    boolean start(int size) {
        List<Profile> profiles = profiles(0, size, size);
        Stopwatch watch = new Stopwatch();
        boolean allUp = fleet.start(profiles, deadline());
        put(Row.START_TIME, secondsSince(watch.startNanos, allUp));
        put(Row.START_CPU, watch.nodeCpuSeconds());
        put(Row.GENERATOR_START_CPU, watch.generatorCpuSeconds());
        put(Row.ADMITTED, fleet.profiles(Application::isUp).size());
        return allUp;
    }

    private List<Profile> profiles(int from, int to, int size) {
        return IntStream.range(from, to)
                .mapToObj(number -> Profile.of(number, size, Duration.ofSeconds(options.ttl)))
                .toList();
    }

    private void steady(long idleBytes) {
        // etcd confirms a watch before it has caught up. That work must not count as steady load.
        publish(deadline());
        Await.sleep(Duration.ofSeconds(options.warmUp));
        Stopwatch watch = new Stopwatch();
        Await.sleep(Duration.ofSeconds(options.seconds));
        double seconds = secondsSince(watch.startNanos, true);
        put(Row.STEADY_CPU, 100 * watch.nodeCpuSeconds() / seconds);
        put(Row.GENERATOR_STEADY_CPU, 100 * watch.generatorCpuSeconds() / seconds);
        put(Row.MEMORY, ProcessStats.of(cluster.pids()).residentBytes() / MIB);
        put(Row.ADDED_MEMORY, (residentBytes() - idleBytes) / MIB);
    }

    private long residentBytes() {
        return cluster.pids().stream()
                .mapToLong(pid -> ProcessStats.of(List.of(pid)).residentBytes())
                .sum();
    }

    private void configuration() {
        Deadline deadline = deadline();
        List<Double> millis = new ArrayList<>();
        List<Double> cpuMillis = new ArrayList<>();
        for (int i = 0; i < PUBLICATIONS; i++) {
            Stopwatch watch = new Stopwatch();
            millis.add(1e3 * secondsSince(watch.startNanos, publish(deadline)));
            cpuMillis.add(1e3 * watch.nodeCpuSeconds());
            Await.sleep(Duration.ofSeconds(options.seconds).dividedBy(20));
        }
        put(
                Row.CONFIGURATION_TIME,
                millis.contains(Row.TIMED_OUT)
                        ? Row.TIMED_OUT
                        : MedianRange.of(millis).median());
        put(Row.CONFIGURATION_CPU, MedianRange.of(cpuMillis).median());
    }

    /** Publishes the entry, which must exist before applications start. */
    void publish() {
        publish(deadline());
    }

    /** Publishes a new version of the entry, and waits until every application has it. */
    private boolean publish(Deadline deadline) {
        ByteString content = ByteString.copyFromUtf8(System.nanoTime() + "x".repeat(ENTRY_BYTES))
                .substring(0, ENTRY_BYTES);
        Optional<Long> revision = ask((client, done) -> operator.publish(client, content, done), deadline);
        return revision.isPresent() && fleet.await(application -> application.hasEntry(revision.get()), deadline);
    }

    private void deployment() {
        List<Profile> old = largeService();
        Deadline deadline = deadline();
        Stopwatch watch = new Stopwatch();
        boolean done = true;
        for (int from = 0; done && from < old.size(); from += WAVE) {
            done = replace(old.subList(from, Math.min(old.size(), from + WAVE)), deadline);
        }
        put(Row.DEPLOYMENT_TIME, secondsSince(watch.startNanos, done));
        put(Row.DEPLOYMENT_CPU, watch.nodeCpuSeconds());
        endPeriod(Row.EXPIRED);
    }

    private List<Profile> largeService() {
        return fleet.profiles(application -> application.profile().service().equals(Profile.LARGE_SERVICE));
    }

    /** Replaces applications of the large service, and waits until all its subscribers have the new instances. */
    private boolean replace(List<Profile> wave, Deadline deadline) {
        Set<Integer> numbers = wave.stream().map(Profile::number).collect(Collectors.toSet());
        fleet.stop(application -> numbers.contains(application.profile().number()), deadline);
        if (!fleet.start(wave.stream().map(Profile::successor).toList(), deadline)) {
            return false;
        }
        Optional<Long> revision = ask(operator::lastRegistration, deadline);
        return revision.isPresent()
                && fleet.await(application -> application.hasLargeService(revision.get()), deadline);
    }

    private void overload(int size) {
        Set<Profile> staying = Set.copyOf(fleet.profiles(Application::isUp));
        if (options.surplus > 0) {
            fleet.start(profiles(size, size + options.surplus, size), deadline());
        }
        Deadline end = Deadline.after(options.seconds, TimeUnit.SECONDS);
        int unanswered = 0;
        for (int member = 0; !end.isExpired(); member++) {
            unanswered += answersStatus(member) ? 0 : 1;
            Await.sleep(PAUSE);
        }
        int admitted = fleet.profiles(Application::isUp).size();
        put(Row.OVERLOAD_ADMITTED, admitted);
        put(Row.OVERLOAD_REFUSED, size + options.surplus - admitted);
        put(Row.OVERLOAD_STATUS, unanswered);
        endPeriod(Row.OVERLOAD_EXPIRED);

        long left = System.nanoTime();
        Deadline deadline = deadline();
        fleet.stop(application -> !staying.contains(application.profile()), deadline);
        boolean recovered =
                publish(deadline) && replace(largeService().stream().limit(WAVE).toList(), deadline);
        put(Row.OVERLOAD_RECOVERY, secondsSince(left, recovered));
        endPeriod(Row.OVERLOAD_EXPIRED);
    }

    /** Whether a member answers {@code store status}, or on etcd the first attempt on a new connection. */
    private boolean answersStatus(int member) {
        if (cluster instanceof LocalCluster store) {
            try {
                store.store(
                        "status",
                        "--timeout",
                        "5s",
                        "--endpoints",
                        cluster.endpoints().get(member % cluster.endpoints().size()));
                return true;
            } catch (HarnessException e) {
                progress.accept(String.valueOf(e.getMessage()).lines().reduce("", (first, last) -> last));
                return false;
            }
        }
        Client client = operatorClient(member);
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        generator.run(() -> operator.status(client, revision -> answered.complete(client.lastError() == null)));
        boolean result = answered.completeOnTimeout(false, Client.CALL_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                .join();
        generator.run(client::close);
        return result;
    }

    /** Kills members, waits until the applications have noticed, and returns the time of the kill. */
    private long kill(List<Integer> members) {
        generator.run(() -> generator.receivedBytes = 0);
        long killed = System.nanoTime();
        members.forEach(cluster::kill);
        members.forEach(
                member -> fleet.await(application -> !application.client().isConnectedTo(member), deadline()));
        return killed;
    }

    private void restart() {
        generator.suspendRetries();
        kill(IntStream.range(0, cluster.endpoints().size()).boxed().toList());
        cluster.stop();
        generator.run(fleet.effort::reset);
        cluster.launch();
        if (options.nice) {
            cluster.lowerPriority();
        }
        Stopwatch watch = new Stopwatch();
        generator.resumeRetries(deadline());
        recover(watch.startNanos, Row.RESTART_TIME, Row.RESTART_BYTES, Row.RESTART_CONFIGURATION);
        cluster.checkAlive();
        // The processes are new, so all their CPU time belongs to the restart.
        put(Row.RESTART_CPU, ProcessStats.of(cluster.pids()).cpuMicros() / 1e6);
        put(Row.GENERATOR_RESTART_CPU, watch.generatorCpuSeconds());
        awaitRenewals(Row.RESTART_EXPIRED);
        cluster.checkAlive();
        double applications = fleet.profiles(application -> true).size();
        put(Row.RESTART_CONNECTIONS, generator.get(() -> fleet.effort.connections) / applications);
        if (options.secure) {
            put(Row.RESTART_HANDSHAKES, generator.get(() -> fleet.effort.handshakes) / applications);
        }
        put(Row.RESTART_TIMEOUTS, generator.get(() -> fleet.effort.timeouts));
    }

    private void recover(long faultNanos, Row time, Row bytes, Row configuration) {
        if (!options.heartbeatsOnly) {
            Deadline deadline = deadline();
            put(time, secondsSince(faultNanos, fleet.await(Application::isUp, deadline)));
            put(bytes, generator.get(() -> generator.receivedBytes) / 1e6);
            put(configuration, secondsSince(faultNanos, publish(deadline)));
        } else {
            publish(deadline());
        }
    }

    private void awaitRenewals(Row expired) {
        long back = System.nanoTime();
        Await.sleep(Duration.ofSeconds(options.seconds));
        // While expiry is paused, a count of 0 proves nothing. So every instance must also have been renewed.
        Predicate<Application> renewed = application -> application.registrar().wasRenewedAfter(back);
        fleet.await(renewed, deadline());
        put(
                Row.UNRENEWED,
                results.getOrDefault(Row.UNRENEWED, 0.0)
                        + fleet.profiles(renewed.negate()).size());
        endPeriod(expired);
    }

    private void endPeriod(Row row) {
        Optional<Long> reported = ask(operator::status, Deadline.after(options.ttl, TimeUnit.SECONDS));
        long revision = Math.max(reported.orElse(0L), generator.get(() -> generator.revision));
        periods.add(new Period(row, revision, System.currentTimeMillis(), fleet.registered()));
        generator.get(generator::takeFailures).forEach(progress);
    }

    private Optional<Map<String, Long>> healthChanges() {
        List<String> services = fleet.profiles(application -> true).stream()
                .map(Profile::service)
                .distinct()
                .toList();
        Map<String, Long> changes = new HashMap<>();
        Deadline deadline = deadline();
        for (String service : services) {
            Optional<Map<String, Long>> found =
                    ask((client, done) -> operator.healthChanges(client, service, done), deadline);
            if (found.isEmpty()) {
                return found;
            }
            changes.putAll(found.get());
        }
        return Optional.of(changes);
    }

    private void countExpiries(Optional<Map<String, Long>> healthChanges) {
        Optional<List<Operator.Expiry>> history = ask(operator::expiries, deadline());
        Map<Row, Set<String>> expired = new EnumMap<>(Row.class);
        long after = 0;
        for (Period period : periods) {
            Set<String> ids = expired.computeIfAbsent(period.row, row -> new HashSet<>());
            for (Operator.Expiry expiry : history.orElse(List.of())) {
                if (expiry.revision() > after
                        && expiry.revision() <= period.lastRevision
                        && expiry.revision() > period.healthy.getOrDefault(expiry.id(), Long.MAX_VALUE)) {
                    ids.add(expiry.id());
                    describeExpiry(ids, expiry.id() + " expired at revision " + expiry.revision());
                }
            }
            after = period.lastRevision;
        }
        healthChanges
                .orElse(Map.of())
                .forEach((id, millis) -> periods.stream()
                        .filter(period -> millis <= period.endMillis)
                        .findFirst()
                        .filter(period -> period.healthy.containsKey(id))
                        .map(period -> expired.get(period.row))
                        .ifPresent(ids -> {
                            ids.add(id);
                            describeExpiry(ids, id + " last changed its health at " + Instant.ofEpochMilli(millis));
                        }));
        expired.forEach(
                (row, ids) -> put(row, history.isPresent() && healthChanges.isPresent() ? ids.size() : Row.TIMED_OUT));
        generator.get(generator::takeFailures).forEach(progress);
    }

    /** Logs the first expiries of a row, so that they can be matched with the nodes' logs. */
    private void describeExpiry(Set<String> expired, String description) {
        if (expired.size() <= DESCRIBED_EXPIRIES) {
            progress.accept("instance " + description);
        }
    }

    /** Runs a call of the operator. The result is empty after the deadline. */
    private <T> Optional<T> ask(BiConsumer<Client, Consumer<T>> call, Deadline deadline) {
        CompletableFuture<Optional<T>> response = new CompletableFuture<>();
        Client client = administrator;
        generator.run(() -> call.accept(client, value -> response.complete(Optional.of(value))));
        Optional<T> result = response.completeOnTimeout(
                        Optional.empty(), deadline.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS)
                .join();
        if (result.isEmpty()) {
            generator.run(client::close);
            administrator = operatorClient(0);
        }
        return result;
    }

    private Client operatorClient(int member) {
        return new Client(
                generator, "127.0.0.1", member, cluster.administrator().token());
    }

    private Deadline deadline() {
        return Deadline.after(options.timeout, TimeUnit.SECONDS);
    }

    private static double secondsSince(long nanos, boolean finished) {
        return finished ? (System.nanoTime() - nanos) / 1e9 : Row.TIMED_OUT;
    }

    private void put(Row row, double value) {
        results.put(row, value);
        progress.accept(row.label + ": " + row.format(value));
    }

    @Override
    public void close() {
        fleet.kill();
        generator.run(administrator::close);
        generator.close();
    }

    /** Measures time and CPU time from its creation. */
    private final class Stopwatch {
        private final ProcessStats nodes = ProcessStats.of(cluster.pids());
        private final ProcessStats self = ProcessStats.ofSelf();
        private final long startNanos = System.nanoTime();

        double nodeCpuSeconds() {
            cluster.checkAlive();
            return ProcessStats.of(cluster.pids()).since(nodes).cpuMicros() / 1e6;
        }

        double generatorCpuSeconds() {
            return ProcessStats.ofSelf().since(self).cpuMicros() / 1e6;
        }
    }
}
