package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigChange;
import dev.store.api.configuration.ConfigListener;
import dev.store.api.configuration.ConfigName;
import dev.store.api.configuration.ConfigPlan;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.configuration.Identity;
import dev.store.api.configuration.LiveConfig;
import dev.store.api.error.StoreException;
import dev.store.e2e.released.InProcessCommand;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes seeded random applies, promotions, approvals, rollbacks, rotations and canary releases on three nodes, and kills the leader
 * during some of them. {@code -Dstore.steps} sets their number.
 */
class RandomReleasesIT {
    private static final long SEED = Long.getLong("store.seed", 79_001);
    private static final String ALLOW = " --allow lost-readers,unreviewed-references";
    private static final int STEPS = Integer.getInteger("store.steps", 70);
    private static final String MARK = "marked-secret";
    private static final String SECRET = "vault/db.yaml";
    private static final List<String> NAMESPACES = List.of("staging", "production");
    private static final List<String> USERS = List.of("pay/a.yaml", "pay/b.yaml", "web/site.yaml");
    private static final List<String> INSTANCES = List.of("canary", "stable");

    private final Random random = new Random(SEED);
    private final List<String> log = new ArrayList<>();
    private final Map<String, Integer> succeeded = new TreeMap<>();
    private final Map<String, String> tokens = new HashMap<>();
    private final Map<String, LiveConfig> subscribers = new HashMap<>();
    /** Everything that a subscriber without {@code reveal} was given. */
    private final Queue<String> unprivileged = new ConcurrentLinkedQueue<>();

    @TempDir
    Path home;

    private Cluster cluster;
    private StoreClient application;

    @Test
    void subscribersFollowAndNoPlanBreaksAReferenceOrShowsASecret() throws Exception {
        Path key = Files.writeString(home.resolve("master.key"), "A".repeat(43) + "=\n");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        try (Cluster started = Cluster.start(3, Map.of("secrets.key-file", key.toString()))) {
            cluster = started;
            setUp();
            try (StoreClient revealing = connect("application");
                    StoreClient reader = connect("reader")) {
                application = revealing;
                NAMESPACES.forEach(namespace -> subscribe(namespace, reader));
                for (int step = 0; step < STEPS; step++) {
                    step(step);
                }
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + SEED + ", after:\n" + String.join("\n", log), e);
            }
        }
        assertThat(succeeded).containsKeys("apply", "promote", "approve", "rollback", "rotate", "refused");
    }

    private void setUp() throws IOException {
        InProcessCommand store = as("");
        store.succeed("role add revealer");
        store.succeed("role grant revealer read,reveal --kind configuration -n '*'");
        Map.of(
                        "admin", "administrator",
                        "approver", "administrator",
                        "pipeline", "writer",
                        "application", "revealer",
                        "reader", "reader")
                .forEach((name, role) -> tokens.put(
                        name,
                        store.succeed("token create " + name + " --role " + role)
                                .strip()));
        store.succeed("user add root --role administrator --password-stdin < "
                + Files.writeString(home.resolve("password"), "a long password"));
        as("admin").succeed("access mode enforce");
        for (String namespace : NAMESPACES) {
            as("admin").succeed("config publish " + SECRET + " " + secret() + " --secret -n " + namespace);
        }
        as("admin").succeed("config approval require pay -n production");
    }

    private InProcessCommand as(String token) {
        Map<String, String> environment = new HashMap<>(
                Map.of("STORE_ENDPOINTS", cluster.endpoints(), "STORE_TIMEOUT", "60s", "HOME", home.toString()));
        if (tokens.containsKey(token)) {
            environment.put("STORE_TOKEN", tokens.get(token));
        }
        return new InProcessCommand(home, environment);
    }

    private StoreClient connect(String token) {
        return StoreClient.builder()
                .endpoints(cluster.endpoints())
                .timeout(Duration.ofSeconds(60))
                .token(tokens.get(token))
                .build();
    }

    private void subscribe(String namespace, StoreClient reader) {
        ConfigPlan plan = following(application.namespace(namespace));
        INSTANCES.forEach(
                id -> subscribers.put(namespace + id, plan.as(Identity.of(id)).open()));
        // Its rejections quote what it has received.
        var _ = plan.as(Identity.of("quoting")).start(change -> {
            throw new IllegalStateException(change.version().text());
        });
        var _ = following(reader.namespace(namespace)).as(Identity.of("reader")).start(new ConfigListener() {
            @Override
            public void onChange(ConfigChange change) {
                unprivileged.add(change.version().text());
            }

            @Override
            public void onUnresolved(ConfigName name, StoreException cause) {
                unprivileged.add(String.valueOf(cause.getMessage()));
            }
        });
    }

    private static ConfigPlan following(StoreClient client) {
        return client.config().follow().group("pay").group("web").resolved();
    }

    private String secret() {
        return "'password: " + MARK + "-" + random.nextInt(1_000_000) + "'";
    }

    private void step(int number) throws IOException {
        String namespace = oneOf(NAMESPACES);
        String kind = oneOf(
                List.of("apply", "apply", "apply", "promote", "approve", "approve", "rollback", "rotate", "canary"));
        String line = command(kind, namespace);
        boolean kills = number % 14 == 6;
        log.add(line + (kills ? " # the leader is killed" : ""));
        Set<String> brokenBefore = broken();
        String caller = kind.equals("approve") ? "approver" : line.contains("--override") ? "admin" : "pipeline";
        StoreCommand.Result result =
                kills ? runAndKill(as(caller), line) : as(caller).run(line);
        log.add("  exit code " + result.exitCode() + ": " + result.output().replace("\n", "\n  "));
        succeeded.merge(
                result.exitCode() == 0 ? kind : result.output().contains("break references") ? "refused" : "",
                1,
                Integer::sum);

        assertThat(result.output()).doesNotContain(MARK);
        Set<String> newlyBroken = broken();
        newlyBroken.removeAll(brokenBefore);
        if (kind.equals("rollback")) {
            newlyBroken.removeIf(entry -> result.exitCode() != 0
                    || kills
                    || result.output().contains(entry.split(" ", -1)[1] + " cannot be resolved"));
        }
        assertThat(newlyBroken).as("entries that broke without a word").isEmpty();
        NAMESPACES.forEach(this::awaitSubscribers);
        requireNoSecretForReaders(namespace);
    }

    private StoreCommand.Result runAndKill(InProcessCommand store, String line) {
        Node leader = awaitLeader();
        CompletableFuture<StoreCommand.Result> running = CompletableFuture.supplyAsync(() -> store.run(line));
        Await.sleep(Duration.ofMillis(random.nextInt(120)));
        leader.kill();
        StoreCommand.Result result = running.join();
        leader.start();
        var _ = awaitLeader();
        return result;
    }

    /** Waits until all members name the same leader. The harness has no token, so it cannot ask them itself. */
    private Node awaitLeader() {
        return Await.value(Duration.ofMinutes(2), "a leader of all three members", () -> {
            String status = as("admin").run("status -o json").output();
            return cluster.nodes().stream()
                    .filter(node -> status.split("\"leader\":\"" + node.name() + "\"", -1).length > 3)
                    .findFirst();
        });
    }

    private String command(String kind, String namespace) throws IOException {
        String in = " -n " + namespace;
        return switch (kind) {
            case "apply" -> "config apply " + directory() + " --layout groups --prune --yes" + ALLOW + in;
            case "promote" -> "config promote staging production --prune --yes" + ALLOW;
            case "approve" -> "config approval approve " + newestRequest() + " -n production";
            case "rollback" ->
                "config rollback " + oneOf(List.of("shared/db0.yaml", "shared/db1.yaml", "pay/a.yaml")) + " "
                        + (1 + random.nextInt(2)) + " --override undo --allow broken-references" + ALLOW + in;
            default -> {
                boolean active = as("admin").succeed("config gray list" + in).contains(SECRET);
                String end = random.nextBoolean() ? "promote " + SECRET + " --override end" : "abort " + SECRET;
                String start = kind.equals("rotate") ? "publish " : "gray start --instance canary ";
                yield "config " + (active ? "gray " + end : start + SECRET + " " + secret() + " --override rotation")
                        + in;
            }
        };
    }

    private String newestRequest() {
        Matcher id = Pattern.compile("\"id\":\"?(\\d+)")
                .matcher(as("approver").succeed("config approval list -o json -n production"));
        return id.find() ? id.group(1) : "1";
    }

    /** A commit that renames the shared entry or its key. One in four forgets a user. */
    private Path directory() throws IOException {
        Path root = Files.createTempDirectory(home, "commit");
        String shared = "shared/db" + random.nextInt(2) + ".yaml";
        String key = "url" + random.nextInt(2);
        String url = "${" + shared + ":" + key + "}";
        String password = "\npassword: \"${" + SECRET + ":password}\"";
        Map<String, String> files = new TreeMap<>();
        files.put(shared, key + ": host-" + random.nextInt(3));
        files.put(
                "pay/a.yaml", "url: \"" + (random.nextInt(4) == 0 ? "${shared/db0.yaml:url0}" : url) + "\"" + password);
        files.put("web/site.yaml", "backend: \"${pay/a.yaml:url}\"\nown: \"" + url + "\"");
        if (random.nextBoolean()) {
            files.put("pay/b.yaml", "limit: " + random.nextInt(3) + (random.nextBoolean() ? password : ""));
        }
        for (Map.Entry<String, String> file : files.entrySet()) {
            Files.createDirectories(root.resolve(file.getKey()).getParent());
            Files.writeString(root.resolve(file.getKey()), file.getValue());
        }
        return root;
    }

    /** The content of a fresh resolved read, or the name of its error. */
    private String read(String namespace, String entry, String instance) {
        try {
            return application
                    .namespace(namespace)
                    .config()
                    .resolved(entry, Identity.of(instance))
                    .join()
                    .text();
        } catch (CompletionException e) {
            return ((StoreException) e.getCause()).code().name();
        }
    }

    private Set<String> broken() {
        Set<String> broken = new TreeSet<>();
        NAMESPACES.forEach(namespace -> USERS.stream()
                .filter(entry -> read(namespace, entry, "stable").equals("PLACEHOLDER_UNRESOLVED"))
                .forEach(entry -> broken.add(namespace + " " + entry)));
        return broken;
    }

    private void awaitSubscribers(String namespace) {
        for (String instance : INSTANCES) {
            LiveConfig live = subscribers.get(namespace + instance);
            for (String entry : USERS) {
                Await.until(
                        Duration.ofMinutes(1),
                        Duration.ofMillis(20),
                        instance + " to have " + entry + " of " + namespace,
                        () -> live.unresolved(entry)
                                .map(error -> error.code().name())
                                .or(() -> live.version(entry).map(ConfigVersion::text))
                                .orElse("CONFIG_NOT_FOUND")
                                .equals(read(namespace, entry, instance)));
            }
        }
    }

    private void requireNoSecretForReaders(String namespace) {
        String entry = oneOf(List.of(SECRET, "pay/a.yaml", "pay/b.yaml"));
        for (String command : List.of(
                "config get " + entry + " --resolve -n " + namespace,
                "config receipts " + entry + " -n " + namespace,
                "config history " + entry + " -n " + namespace,
                "config approval show " + newestRequest() + " -n production",
                "config compare staging production")) {
            assertThat(as("reader").run(command + " -o json").output())
                    .as(command)
                    .doesNotContain(MARK);
        }
        assertThat(unprivileged).noneMatch(text -> text.contains(MARK));
    }

    private <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
