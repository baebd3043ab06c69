package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.store.api.client.StoreClient;
import dev.store.e2e.released.InProcessCommand;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.Node;
import dev.store.harness.StoreCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Releases seeded random commits in stages on three nodes, while instances reject them, gate commands fail, an operator aborts them, and the
 * leader or the command is killed. No subscriber may ever have part of a commit, no stage may exceed its size, and a bad commit may never
 * become the newest one. {@code -Dstore.steps} sets the number of commits.
 */
class RandomStagedReleasesIT {
    private static final long DEFAULT_SEED = 98_197;
    private static final long SEED = Long.getLong("store.seed", DEFAULT_SEED);
    private static final int STEPS = Integer.getInteger("store.steps", 16);
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Executor THREADS = Thread::startVirtualThread;

    /** The namespace with an approval rule. */
    private static final String GUARDED = "guarded";

    private static final String OPEN = "open";
    private static final String OPTIONS = " --prune --yes --allow lost-readers,unreviewed-references";

    /** The most subscribers that each stage may reach. Half of the two services are two instances and one. */
    private static final Map<String, List<Integer>> SIZES = new TreeMap<>(Map.of(
            "1", List.of(1, CommitSubscribers.COUNT),
            "2,all", List.of(2, CommitSubscribers.COUNT),
            "50%", List.of(3, CommitSubscribers.COUNT),
            "1,4", List.of(1, 4, CommitSubscribers.COUNT),
            "1,50%,all", List.of(1, 3, CommitSubscribers.COUNT)));

    /** What is wrong with a commit. */
    private enum Defect {
        NONE,
        REJECTED,
        FAILS_GATE
    }

    /** What happens to a release from outside. */
    private enum Fault {
        NONE,
        ABORT,
        KILL_LEADER,
        KILL_COMMAND
    }

    /** Every eight commits have these faults, so that each seed costs about the same. */
    private static final List<Fault> FAULTS = Stream.of(
                    Collections.nCopies(3, Fault.NONE),
                    Collections.nCopies(1, Fault.ABORT),
                    Collections.nCopies(2, Fault.KILL_LEADER),
                    Collections.nCopies(2, Fault.KILL_COMMAND))
            .flatMap(List::stream)
            .toList();

    private final Random random = new Random(SEED);
    private final Queue<String> log = new ConcurrentLinkedQueue<>();
    private final Map<String, Integer> exercised = new TreeMap<>();
    private final Map<String, String> tokens = new HashMap<>();
    private final Map<String, CommitSubscribers> subscribers = new HashMap<>();
    private final Map<String, MarkedCommit> newest = new HashMap<>();

    @TempDir
    Path home;

    private Cluster cluster;

    @Test
    void noSubscriberSeesPartOfAReleaseAndNoBadCommitPassesItsStage() throws Exception {
        Path key = Files.writeString(home.resolve("master.key"), "A".repeat(43) + "=\n");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        try (Cluster started = Cluster.start(3, Map.of("secrets.key-file", key.toString()))) {
            cluster = started;
            enforceAccess();
            try (StoreClient first = connect(0);
                    StoreClient second = connect(1);
                    StoreClient third = connect(2)) {
                setUp(List.of(first, second, third));
                List<Fault> faults = new ArrayList<>(FAULTS);
                for (int step = 0; step < STEPS; step++) {
                    if (step % faults.size() == 0) {
                        Collections.shuffle(faults, random);
                    }
                    new Attempt(step + 1, faults.get(step % faults.size())).run();
                }
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + SEED + ", after:\n" + String.join("\n", log), e);
            }
        }
        System.out.println("seed " + SEED + ": " + exercised);
        if (SEED == DEFAULT_SEED) {
            assertThat(exercised)
                    .containsKeys(
                            "released by apply",
                            "released by promote",
                            "released with a gate",
                            "released without a gate",
                            "released after approval",
                            "released with a deletion",
                            "released in several transactions",
                            "released after KILL_LEADER",
                            "released after KILL_COMMAND",
                            "aborted after KILL_LEADER",
                            "aborted after ABORT",
                            "aborted as REJECTED",
                            "aborted as FAILS_GATE",
                            "aborted after approval",
                            "aborted with a deletion",
                            "aborted in a later stage",
                            "continued by a second command",
                            "rolled back");
        }
    }

    private void enforceAccess() throws IOException {
        InProcessCommand store = as("");
        store.succeed("role add revealer");
        store.succeed("role grant revealer read,reveal --kind configuration -n '*'");
        Map.of("admin", "administrator", "pipeline", "writer", "application", "revealer")
                .forEach((name, role) -> tokens.put(
                        name,
                        store.succeed("token create " + name + " --role " + role)
                                .strip()));
        store.succeed("user add root --role administrator --password-stdin < "
                + Files.writeString(home.resolve("password"), "a long password"));
        as("admin").succeed("access mode enforce");
    }

    private void setUp(List<StoreClient> clients) throws IOException {
        MarkedCommit first = MarkedCommit.draw(0, false, random);
        for (String namespace : List.of(OPEN, GUARDED)) {
            as("admin").succeed(apply(first, namespace));
            newest.put(namespace, first);
            subscribers.put(
                    namespace,
                    new CommitSubscribers(
                            clients.stream()
                                    .map(one -> one.namespace(namespace))
                                    .toList(),
                            first));
        }
        as("admin").succeed("config approval require pay -n " + GUARDED);
    }

    private String apply(MarkedCommit commit, String namespace) throws IOException {
        return "config apply " + commit.checkOut(home) + " --layout groups --secret " + MarkedCommit.SECRET + OPTIONS
                + " -n " + namespace;
    }

    private Map<String, String> environment(String user) {
        Map<String, String> environment = new HashMap<>(
                Map.of("STORE_ENDPOINTS", cluster.endpoints(), "STORE_TIMEOUT", "60s", "HOME", home.toString()));
        if (tokens.containsKey(user)) {
            environment.put("STORE_TOKEN", tokens.get(user));
        }
        return environment;
    }

    private InProcessCommand as(String user) {
        return new InProcessCommand(home, environment(user));
    }

    /** Each client lists another member first. */
    private StoreClient connect(int member) {
        List<String> endpoints = new ArrayList<>(
                cluster.nodes().stream().map(Node::clientEndpoint).toList());
        Collections.rotate(endpoints, member);
        return StoreClient.builder()
                .endpoints(String.join(",", endpoints))
                .timeout(Duration.ofSeconds(60))
                .token(tokens.get("application"))
                .build();
    }

    /** Waits until all members name the same leader. The harness has no token, so it cannot ask them itself. */
    private Node awaitLeader() {
        return Await.value(LIMIT, "a leader of all three members", () -> {
            String status = as("admin").run("status -o json").output();
            return cluster.nodes().stream()
                    .filter(node -> status.split("\"leader\":\"" + node.name() + "\"", -1).length > 3)
                    .findFirst();
        });
    }

    private <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    /** The release of one commit. All random choices are made up front, so that timing does not change the later commits. */
    private final class Attempt {
        final Fault fault;
        final Defect defect = oneOf(List.of(Defect.NONE, Defect.NONE, Defect.NONE, Defect.REJECTED, Defect.FAILS_GATE));
        final String namespace = oneOf(List.of(OPEN, OPEN, GUARDED));
        final boolean promotes = random.nextInt(3) == 0;
        final String stages = oneOf(List.copyOf(SIZES.keySet()));
        final boolean gated = random.nextInt(3) == 0 || defect == Defect.FAILS_GATE;
        final int failingStage = 1 + random.nextInt(SIZES.get(stages).size());
        final String rejecting = oneOf(CommitSubscribers.INSTANCES);
        final boolean rollsBack = random.nextInt(3) == 0;

        /** The fault comes this long after the commit has reached that many instances. */
        final Duration faultDelay = Duration.ofMillis(random.nextInt(300));

        final int faultReach = oneOf(List.of(1, 1, 2, CommitSubscribers.INSTANCES.size()));

        /** Whether the last of these instances responds only after the fault. Otherwise, the fault races with the release. */
        final boolean holds = random.nextInt(3) > 0;

        final AtomicInteger receivers = new AtomicInteger();
        final CompletableFuture<Boolean> injected = new CompletableFuture<>();
        final MarkedCommit before = newest.get(namespace);
        final MarkedCommit commit;

        /** The subscribers of each version of {@link MarkedCommit#APP}. A command that runs again after an abort makes a second version. */
        final Map<Long, Set<String>> reached = new ConcurrentHashMap<>();

        final Queue<CompletableFuture<?>> sizeChecks = new ConcurrentLinkedQueue<>();
        final long earlierRelease = releases().stream()
                .mapToLong(release -> release.get("id").getAsLong())
                .max()
                .orElse(0);

        /** Whether the fault has met a running release. */
        boolean hit;

        Attempt(int number, Fault fault) {
            this.fault = fault;
            // A change request holds only one transaction.
            MarkedCommit drawn = MarkedCommit.draw(number, random.nextInt(4) == 0 && namespace.equals(OPEN), random);
            commit = promotes ? drawn.withSecretOf(before) : drawn;
        }

        void run() throws IOException {
            log.add("commit " + commit.number() + ": defect " + defect + ", fault " + fault);
            // A single instance could be between two members while the last stage passes.
            Set<String> rejectors =
                    fault == Fault.KILL_LEADER ? Set.copyOf(CommitSubscribers.INSTANCES) : Set.of(rejecting);
            subscribers
                    .get(namespace)
                    .expect(new CommitSubscribers.Candidate(
                            commit, defect == Defect.REJECTED ? rejectors : Set.of(), this::received, this::arrived));
            String line = commandLine();
            if (namespace.equals(GUARDED)) {
                approve(line);
            }
            switch (fault) {
                case NONE -> follow(line);
                case ABORT -> during(line, this::abort);
                case KILL_LEADER -> during(line, this::killLeader);
                case KILL_COMMAND -> killCommand(line);
            }
            JsonObject release = Await.value(
                    LIMIT,
                    "the end of the release",
                    () -> last().filter(one -> is(one, "released") || is(one, "aborted")));
            log.add("  " + release);
            boolean good = defect == Defect.NONE && !(fault == Fault.ABORT && hit);
            assertThat(release.get("state").getAsString()).isEqualTo(good ? "released" : "aborted");
            settle(good ? commit : before);
            sizeChecks.forEach(CompletableFuture::join);
            count(release);
            if (good && rollsBack) {
                subscribers.get(namespace).permit(before);
                as("admin")
                        .succeed("config release rollback " + release.get("id")
                                + " --override undo --allow lost-readers,unreviewed-references -n " + namespace);
                settle(before);
                exercised.merge("rolled back", 1, Integer::sum);
            }
        }

        private void settle(MarkedCommit expected) {
            subscribers.get(namespace).awaitOnly(expected);
            newest.put(namespace, expected);
        }

        private String commandLine() throws IOException {
            if (promotes) {
                as("admin").succeed(apply(commit, "staging"));
            }
            String gate = defect == Defect.FAILS_GATE ? "test $STORE_STAGE -lt " + failingStage : "true";
            return (promotes ? "config promote staging " + namespace + OPTIONS : apply(commit, namespace))
                    + " --stages " + stages + " --soak 100ms" + (gated ? " --gate '" + gate + "'" : "");
        }

        /** The command only submits a change request. The approval starts the release. */
        private void approve(String line) {
            assertThat(logged(line, as("pipeline").run(line)).exitCode()).isZero();
            assertThat(last()).as("a release before its approval").isEmpty();
            JsonElement request = json("config approval list")
                    .getAsJsonArray("requests")
                    .get(0)
                    .getAsJsonObject()
                    .get("id");
            as("admin").succeed("config approval approve " + request + " -n " + namespace);
        }

        /** Runs the command as a pipeline does: again, while its outcome is unknown. */
        private StoreCommand.Result follow(String line) {
            StoreCommand.Result result = Await.value(
                    LIMIT,
                    "an outcome",
                    () -> Optional.of(logged(line, as("pipeline").run(line)))
                            .filter(one -> fault != Fault.KILL_LEADER || (one.exitCode() != 3 && one.exitCode() != 4)));
            assertThat(result.exitCode()).isEqualTo(result.output().contains(": aborted") ? 1 : 0);
            return result;
        }

        private StoreCommand.Result logged(String line, StoreCommand.Result result) {
            List<String> lines = result.output().lines().toList();
            log.add("  " + line + "\n    exit code " + result.exitCode() + ": "
                    + String.join("\n    ", lines.subList(Math.max(0, lines.size() - 15), lines.size())));
            assertThat(result.output()).doesNotContain(MarkedCommit.PASSWORD);
            return result;
        }

        private void during(String line, Runnable action) {
            CompletableFuture<?> running = CompletableFuture.runAsync(() -> follow(line), THREADS);
            awaitFaultTime(running);
            action.run();
            injected.complete(true);
            running.join();
        }

        private void awaitFaultTime(CompletableFuture<?> command) {
            Await.until(
                    LIMIT,
                    "the commit to reach " + faultReach + " instances",
                    () -> command.isDone() || receivers.get() >= faultReach);
            Await.sleep(faultDelay);
        }

        /** The abort can come too late. If it succeeds, the commit must not be released. */
        private void abort() {
            String line = "config release abort " + last().orElseThrow().get("id") + " -n " + namespace;
            hit = logged(line, as("pipeline").run(line)).exitCode() == 0;
        }

        private void killLeader() {
            Node leader = awaitLeader();
            hit = last().filter(release -> is(release, "running")).isPresent();
            leader.kill();
            injected.complete(true);
            leader.start();
            var _ = awaitLeader();
        }

        private void killCommand(String line) throws IOException {
            StoreCommand store = new StoreCommand(Distribution.find(), home, environment("pipeline"));
            File output = store.newOutput();
            Process process = store.start(output, InProcessCommand.words(line).toArray(String[]::new));
            try {
                awaitFaultTime(process.onExit());
            } finally {
                process.destroyForcibly().onExit().join();
            }
            var _ = logged(line, new StoreCommand.Result(process.exitValue(), Files.readString(output.toPath())));
            hit = last().filter(release -> is(release, "running")).isPresent();
            injected.complete(true);
            if (follow(line).output().contains("was started earlier, and continues")) {
                exercised.merge("continued by a second command", 1, Integer::sum);
            }
        }

        private void received() {
            if (receivers.incrementAndGet() >= faultReach && holds && fault != Fault.NONE) {
                injected.completeOnTimeout(false, LIMIT.toSeconds(), TimeUnit.SECONDS)
                        .join();
            }
        }

        /** A stage only grows, so the stage that is read after an arrival must have room for all arrivals until then. */
        private void arrived(String id, long version) {
            Set<String> ids = reached.computeIfAbsent(version, _ -> ConcurrentHashMap.newKeySet());
            ids.add(id);
            // Only the last stage may reach the observer.
            int count = id.isEmpty() ? CommitSubscribers.COUNT : ids.size();
            sizeChecks.add(CompletableFuture.runAsync(
                    () -> {
                        int stage = Await.value(LIMIT, "the release of version " + version, () -> stageOf(version));
                        assertThat(stage == 0 ? 0 : SIZES.get(stages).get(stage - 1))
                                .as("the size of stage %d of %s, when it reached '%s'", stage, stages, id)
                                .isGreaterThanOrEqualTo(count);
                    },
                    THREADS));
        }

        /** The stage of this commit's release. If there are two, the version of {@link MarkedCommit#APP} selects one. */
        private Optional<Integer> stageOf(long version) {
            List<JsonObject> own = own();
            return own.stream()
                    .filter(release -> own.size() == 1 || version == 0 || appVersion(release) == version)
                    .map(release -> release.get("stage").getAsInt())
                    .max(Integer::compare);
        }

        private long appVersion(JsonObject release) {
            return json("config release show " + release.get("id")).getAsJsonArray("changes").asList().stream()
                    .map(JsonElement::getAsJsonObject)
                    .filter(change ->
                            MarkedCommit.APP.endsWith(change.get("name").getAsString()))
                    .findFirst()
                    .orElseThrow()
                    .get("version")
                    .getAsLong();
        }

        private void count(JsonObject release) {
            List<String> kinds = new ArrayList<>(
                    List.of(promotes ? "by promote" : "by apply", gated ? "with a gate" : "without a gate"));
            String status = release.get("status").getAsString();
            Map.of(
                            "after approval",
                            namespace.equals(GUARDED),
                            "with a deletion",
                            !commit.entries()
                                    .keySet()
                                    .containsAll(before.entries().keySet()),
                            "in several transactions",
                            commit.entries().size() > 256,
                            "in a later stage",
                            is(release, "aborted") && release.get("stage").getAsInt() > 1,
                            "after " + fault,
                            hit && (fault != Fault.ABORT || defect == Defect.NONE),
                            "as " + Defect.REJECTED,
                            status.contains("was rejected by"),
                            "as " + Defect.FAILS_GATE,
                            status.contains("gate command"))
                    .forEach((kind, applies) -> {
                        if (applies) {
                            kinds.add(kind);
                        }
                    });
            kinds.forEach(kind -> exercised.merge(release.get("state").getAsString() + " " + kind, 1, Integer::sum));
        }

        private Optional<JsonObject> last() {
            return own().stream().findFirst();
        }

        /** The releases of this commit, newest first. */
        private List<JsonObject> own() {
            return releases().stream()
                    .takeWhile(release -> release.get("id").getAsLong() > earlierRelease)
                    .toList();
        }

        private List<JsonObject> releases() {
            return json("config release list").getAsJsonArray("releases").asList().stream()
                    .map(JsonElement::getAsJsonObject)
                    .toList();
        }

        private JsonObject json(String line) {
            return JsonParser.parseString(as("admin").succeed(line + " -o json -n " + namespace))
                    .getAsJsonObject();
        }

        private static boolean is(JsonObject release, String state) {
            return release.get("state").getAsString().equals(state);
        }
    }
}
