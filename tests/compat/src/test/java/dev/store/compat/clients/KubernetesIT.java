package dev.store.compat.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.stream.JsonReader;
import dev.store.harness.Await;
import dev.store.harness.Distribution;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a real kube-apiserver that stores its data in three Store members with TLS, access control and the launcher's
 * default heap, set up as docs/compatibility/etcd.md says. Each test passes on its own. They are ordered so that the
 * leader is killed when the cluster holds the most data.
 */
@Tag("long")
@Timeout(1_800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KubernetesIT {
    private static final int WRITERS = 4;
    private static final int LARGE_SECRETS = 340;
    private static final int LARGE_BYTES = 800_000;
    private static final int SMALL_SECRETS = 3_000;
    private static final int SMALL_BYTES = 10_000;

    @TempDir
    static Path directory;

    private static StoreCommand store;
    private static KubeApiServer api;
    private static ExecutorService threads;

    @BeforeAll
    static void start() throws Exception {
        threads = Executors.newCachedThreadPool();
        store = new StoreCommand(
                Distribution.find(),
                directory,
                Map.of(
                        "HOME", directory.resolve("home").toString(),
                        "STORE_LOCAL_DIR", directory.resolve("cluster").toString(),
                        "PATH", System.getenv("PATH")));
        int port = StoreCommand.freeBasePort();
        shell("store cluster start --secure --wait 3m --base-port " + port);
        shell("cd cluster/certificates\n" + documented("store role add kubernetes")
                + "store cert node api --address 127.0.0.1");
        String command = documented("kube-apiserver ");
        for (int offset : new int[] {0, 10, 20}) {
            command = command.replace("10.0.0." + (1 + offset / 10) + ":7400", "127.0.0.1:" + (port + offset));
        }
        List<String> flags = new ArrayList<>(List.of("--etcd-compaction-interval=30s"));
        Pattern.compile("--etcd-\\S+").matcher(command).results().forEach(flag -> flags.add(flag.group()));
        api = new KubeApiServer(directory.resolve("cluster/certificates"), flags);
    }

    @AfterAll
    static void stop() {
        threads.shutdownNow();
        if (api != null) {
            api.close();
        }
        shell("store cluster destroy --yes");
    }

    @Test
    @Order(1)
    void consistentListsAreServedFromTheCache() {
        String maps = namespace("lists") + "/configmaps";

        for (int count = 1; count <= 20; count++) {
            api.create(maps, configMap("m" + count));
            // Only a progress notification tells the cache that this write does not concern it.
            api.create("/api/v1/namespaces/lists/secrets", secret("s" + count, 10));
            assertThat(api.read(maps).getAsJsonArray("items")).hasSize(count);
        }

        assertThat(api.get("/metrics").body().lines())
                .filteredOn(line ->
                        line.startsWith("apiserver_watch_cache_consistent_read_total") && line.contains("configmaps"))
                .anyMatch(line -> line.contains("fallback=\"false\"") && line.contains("success=\"true\""));
    }

    @Test
    @Order(2)
    void aStreamingListEndsWithABookmark() {
        String maps = namespace("streaming") + "/configmaps";
        IntStream.range(0, 50).forEach(i -> api.create(maps, configMap("m" + i)));

        try (Stream<JsonObject> events = api.watch(
                maps + "?sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan")) {
            List<String> types = events.limit(51)
                    .map(event -> event.get("type").getAsString())
                    .toList();

            assertThat(types).hasSize(51).endsWith("BOOKMARK");
            assertThat(types.subList(0, 50)).containsOnly("ADDED");
        }
    }

    @Test
    @Order(3)
    void theLargestObjectsAreStored() {
        String secrets = namespace("largest") + "/secrets";
        String things = "/apis/test.example/v1/namespaces/largest/things";
        api.create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", """
                {"metadata": {"name": "things.test.example"},
                 "spec": {"group": "test.example", "scope": "Namespaced", "names": {"plural": "things", "kind": "Thing"},
                   "versions": [{"name": "v1", "served": true, "storage": true,
                     "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}""");
        Await.until(Await.TIMEOUT, "the custom resource", () -> api.get(things).statusCode() == 200);

        api.create(secrets, secret("s", 1 << 20));
        api.create(things, """
                {"apiVersion": "test.example/v1", "kind": "Thing", "metadata": {"name": "t"}, "text": "%s"}""".formatted("x".repeat(1_300_000)));

        assertThat(data(api.read(secrets + "/s")).equals(data("s", 1 << 20))).isTrue();
        assertThat(api.read(things + "/t").get("text").getAsString().length()).isEqualTo(1_300_000);
    }

    @Test
    @Order(4)
    void compactionExpiresOldResourceVersions() {
        String maps = namespace("compaction") + "/configmaps";
        long old = version(api.create(maps, configMap("old")));
        api.create(maps, configMap("new"));

        Await.until(
                Await.TIMEOUT,
                Duration.ofSeconds(1),
                "status 410 for a compacted version",
                () -> api.get(maps + "?resourceVersionMatch=Exact&resourceVersion=" + old)
                                .statusCode()
                        == 410);
        // kube-apiserver announces a compaction just before it asks for it.
        Await.until(
                Duration.ofMinutes(1),
                Duration.ofSeconds(3),
                "the compaction in Store",
                () -> store.shell("bin/store get /registry/configmaps/compaction/old --rev " + old)
                        .output()
                        .contains("compaction revision"));
    }

    @Test
    @Order(5)
    void kubeApiserverRestartsOnThreeHundredMegabytesAndListsEverything() throws IOException {
        String secrets = namespace("releases") + "/secrets";
        Map<String, Integer> written = new ConcurrentHashMap<>();
        AtomicInteger next = new AtomicInteger();
        inParallel(writer -> {
                    for (int i = next.getAndIncrement();
                            i < LARGE_SECRETS + SMALL_SECRETS;
                            i = next.getAndIncrement()) {
                        JsonObject stored =
                                api.create(secrets, secret("s" + i, i < LARGE_SECRETS ? LARGE_BYTES : SMALL_BYTES));
                        written.put(name(stored), data(stored).hashCode());
                    }
                })
                .join();

        api.restart();

        assertThat(list(secrets, secret -> data(secret).hashCode()))
                .hasSize(LARGE_SECRETS + SMALL_SECRETS)
                .isEqualTo(written);
        assertThat(api.log()).doesNotContain("permission denied", "ResourceExhausted");
        awaitStatus("(?s)(.* (leader|follower) ){3}");
    }

    @Test
    @Order(6)
    void noWriteOrEventIsLostWhenTheLeaderIsKilled() throws IOException {
        String maps = namespace("failover") + "/configmaps";
        Map<String, Long> acknowledged = new ConcurrentHashMap<>();
        List<JsonObject> events = new CopyOnWriteArrayList<>();
        AtomicBoolean stopped = new AtomicBoolean();
        Stream<JsonObject> watch = api.watch(maps + "?resourceVersion=" + version(api.read(maps)));
        threads.execute(() -> watch.forEach(events::add));
        CompletableFuture<?> writers = inParallel(writer -> {
            for (int i = 0; !stopped.get(); i++) {
                HttpResponse<String> response = api.post(maps, configMap("m" + writer + "-" + i));
                if (response.statusCode() == 201) {
                    JsonObject stored = KubeApiServer.parse(response);
                    acknowledged.put(name(stored), version(stored));
                }
                Await.sleep(Duration.ofMillis(20));
            }
        });

        try {
            Await.until(Await.TIMEOUT, "writes before the kill", () -> acknowledged.size() >= 100);
            String killed = killLeader();
            int before = acknowledged.size();
            Await.until(Await.TIMEOUT, "writes after the kill", () -> acknowledged.size() >= before + 200);
            shell("store cluster restart " + killed + " --wait 3m");
        } finally {
            stopped.set(true);
        }
        writers.join();

        Map<String, Long> listed = list(maps, KubernetesIT::version);
        assertThat(listed).containsAllEntriesOf(acknowledged);
        Await.until(Await.TIMEOUT, "an event for each write", () -> events.size() >= listed.size());
        assertThat(events).allMatch(event -> event.get("type").getAsString().equals("ADDED"));
        assertThat(events.stream().map(event -> version(event.getAsJsonObject("object"))))
                .containsExactlyElementsOf(listed.values().stream().sorted().toList());
        System.out.printf("%d writes acknowledged, %d stored and watched%n", acknowledged.size(), listed.size());
    }

    /** Returns the number of the node. */
    private static String killLeader() throws IOException {
        Matcher leader = awaitStatus("(?m)^node(\\d) .* leader ");
        String pid = Files.readString(directory.resolve("cluster/node" + leader.group(1) + "/pid"))
                .split("\\D", -1)[0];
        assertThat(ProcessHandle.of(Long.parseLong(pid)).orElseThrow().destroyForcibly())
                .isTrue();
        return leader.group(1);
    }

    /** On a busy machine, a healthy member can miss the short timeout of the status command. */
    private static Matcher awaitStatus(String pattern) {
        return Await.value(Await.TIMEOUT, "a cluster status like " + pattern, () -> {
            Matcher status = Pattern.compile(pattern)
                    .matcher(store.shell("bin/store cluster status").output());
            return status.find() ? Optional.of(status) : Optional.empty();
        });
    }

    private static CompletableFuture<?> inParallel(IntConsumer writer) {
        return CompletableFuture.allOf(IntStream.range(0, WRITERS)
                .mapToObj(i -> CompletableFuture.runAsync(() -> writer.accept(i), threads))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Something of each object of a list, by name. The list is read one object at a time. */
    private static <T> Map<String, T> list(String path, Function<JsonObject, T> summary) throws IOException {
        Map<String, T> objects = new HashMap<>();
        try (JsonReader json = new JsonReader(new InputStreamReader(api.download(path), StandardCharsets.UTF_8))) {
            json.beginObject();
            while (!json.nextName().equals("items")) {
                json.skipValue();
            }
            json.beginArray();
            while (json.hasNext()) {
                JsonObject object = JsonParser.parseReader(json).getAsJsonObject();
                objects.put(name(object), summary.apply(object));
            }
        }
        return objects;
    }

    private static String shell(String lines) {
        StoreCommand.Result result = store.shell("set -e; store() { bin/store \"$@\"; }\n" + lines);
        assertThat(result.exitCode()).as("%s: %s", lines, result.output()).isZero();
        return result.output();
    }

    /** The block of docs/compatibility/etcd.md that starts with a text. */
    private static String documented(String start) throws IOException {
        String page = Files.readString(Path.of("../../docs/compatibility/etcd.md"));
        assertThat(page).contains("```\n" + start);
        int from = page.indexOf("```\n" + start) + "```\n".length();
        return page.substring(from, page.indexOf("```", from));
    }

    /** Creates a namespace, and returns its path. */
    private static String namespace(String name) {
        api.create("/api/v1/namespaces", "{\"metadata\": {\"name\": \"%s\"}}".formatted(name));
        return "/api/v1/namespaces/" + name;
    }

    private static String configMap(String name) {
        return "{\"metadata\": {\"name\": \"%s\"}, \"data\": {\"v\": \"x\"}}".formatted(name);
    }

    private static String secret(String name, int bytes) {
        return "{\"metadata\": {\"name\": \"%s\"}, \"data\": {\"v\": \"%s\"}}".formatted(name, data(name, bytes));
    }

    /** Random bytes, so that the storage cannot compress them. */
    private static String data(String name, int size) {
        byte[] bytes = new byte[size];
        new Random(name.hashCode()).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static String data(JsonObject secret) {
        return secret.getAsJsonObject("data").get("v").getAsString();
    }

    private static String name(JsonObject object) {
        return object.getAsJsonObject("metadata").get("name").getAsString();
    }

    private static long version(JsonObject object) {
        return object.getAsJsonObject("metadata").get("resourceVersion").getAsLong();
    }
}
