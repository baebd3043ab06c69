package dev.store.server.crossprotocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.RegisterRequest;
import dev.store.server.etcd.v3.DeleteRangeRequest;
import dev.store.server.etcd.v3.KVGrpc;
import dev.store.server.etcd.v3.PutRequest;
import dev.store.server.etcd.v3.RangeRequest;
import dev.store.server.etcd.v3.TxnRequest;
import dev.store.server.testing.DiscoveryCalls;
import dev.store.server.testing.SmallHeap;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a member whose registry is full serves every list to several clients at once. */
@Timeout(1_800)
@Tag("long")
@Isolated("its child process takes ports from the range of this JVM")
class LargeListsHeapTest {
    private static final int CLIENTS = 3;
    private static final String RESOLVE = "/api/v1/discovery/resolve";
    private static final String RANGES = "ranges";
    private static final String RESULTS = "results";
    private static final List<String> LISTS = List.of(
            "/eureka/apps",
            "/eureka/apps?xml",
            "/eureka/apps/delta",
            "/eureka/apps/S0",
            "/eureka/vips/s0",
            "/sd/prometheus",
            "/autoscaling?service=s0",
            "/v1/health/service/s0",
            "/v1/health/state/any",
            "/v1/catalog/nodes",
            "/v1/catalog/services",
            "/v1/catalog/node/host-0",
            "/v1/agent/services",
            "/v1/agent/checks",
            "/v1/agent/health/service/name/s0",
            RESOLVE);

    @ParameterizedTest
    @ValueSource(strings = {"small", "large", "tags", "services"})
    void noListExhaustsTheHeap(String shape, @TempDir Path directory) throws IOException, InterruptedException {
        assertThat(SmallHeap.run(128, LargeListsHeapTest.class, directory, shape))
                .contains(RESOLVE);
    }

    @Test
    void noRangeExhaustsTheHeap(@TempDir Path directory) throws IOException, InterruptedException {
        assertThat(SmallHeap.run(128, LargeListsHeapTest.class, directory, "large", RANGES))
                .contains(RANGES);
    }

    @Test
    void noResultOfAWriteAndNoPageExhaustsTheHeap(@TempDir Path directory) throws IOException, InterruptedException {
        assertThat(SmallHeap.run(128, LargeListsHeapTest.class, directory, "large", RESULTS))
                .contains("config/list");
    }

    /** The arguments are a directory, the shape of the instances, and optionally the paths to read. */
    public static void main(String[] args) throws Exception {
        try (TestCluster cluster = TestCluster.start(Path.of(args[0]), 1, Map.of())) {
            System.out.println("instances: " + fill(cluster.node(0), args[1]));
            System.gc();
            System.out.println("live MiB: "
                    + ((Runtime.getRuntime().totalMemory()
                                    - Runtime.getRuntime().freeMemory())
                            >> 20));
            HttpClient http =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
            for (String path : args.length > 2 ? List.of(args).subList(2, args.length) : LISTS) {
                if (path.equals(RANGES)) {
                    readRanges(http, cluster.node(0));
                } else if (path.equals(RESULTS)) {
                    requestResults(http, cluster.node(0));
                } else {
                    read(http, cluster.node(0), path);
                }
            }
        }
        System.exit(0);
    }

    /** Reads ever larger ranges, up to 60 MB. The client shares the heap, so it discards the responses. */
    private static void readRanges(HttpClient http, TestCluster.Node node) {
        var etcd = KVGrpc.newFutureStub(node.channel()).withMaxInboundMessageSize(1_000);
        var all = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setRangeEnd(ByteString.copyFromUtf8("l"));
        for (int keys = 1; keys <= 600; keys++) {
            Futures.getUnchecked(etcd.put(PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k" + keys))
                    .setValue(ByteString.copyFrom(new byte[100_000]))
                    .build()));
            if (keys % 25 == 0) {
                String url = "http://" + node.clientEndpoint();
                var calls = IntStream.range(0, 6)
                        .mapToObj(i -> etcd.range(all.setLimit(i % 2 * 1_000L).build()))
                        .toList();
                var responses = Stream.of(
                                HttpRequest.newBuilder(URI.create(url + "/v1/kv/k?recurse")),
                                HttpRequest.newBuilder(URI.create(url + "/v3/kv/range"))
                                        .POST(BodyPublishers.ofString("{\"key\":\"aw==\",\"range_end\":\"bA==\"}")))
                        .map(request -> http.sendAsync(request.build(), BodyHandlers.discarding()))
                        .toList();
                Futures.getUnchecked(Futures.successfulAsList(calls));
                System.out.println(RANGES + " of " + keys + " keys: "
                        + responses.stream()
                                .map(response -> response.join().statusCode())
                                .toList());
            }
        }
    }

    /** Fills the caches, and then asks for 30 MB in writes, and for many full pages at once. */
    private static void requestResults(HttpClient http, TestCluster.Node node) {
        var etcd = KVGrpc.newBlockingStub(node.channel());
        ByteString from = ByteString.copyFromUtf8("k");
        ByteString to = ByteString.copyFromUtf8("l");
        for (int i = 0; i < 32; i++) {
            ByteString value = ByteString.copyFromUtf8(i + "x".repeat(950_000));
            etcd.put(PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k" + i))
                    .setValue(value)
                    .build());
            var publication = ConfigPublishRequest.newBuilder();
            publication
                    .addDraftsBuilder()
                    .setContent(value)
                    .getKeyBuilder()
                    .setGroup("g")
                    .setName("e" + i);
            ConfigGrpc.newBlockingStub(node.channel()).publish(publication.build());
        }
        var deletion =
                DeleteRangeRequest.newBuilder().setKey(from).setRangeEnd(to).setPrevKv(true);
        var txn = TxnRequest.newBuilder();
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(to);
        txn.addSuccessBuilder().getRequestRangeBuilder().setKey(from).setRangeEnd(to);

        assertThatThrownBy(() -> etcd.deleteRange(deletion.build())).hasMessageContaining("nothing was deleted");
        assertThatThrownBy(() -> etcd.txn(txn.build())).hasMessageContaining("nothing was changed");
        assertThat(post(http, node, "/v3/kv/deleterange", "{\"key\":\"aw==\",\"range_end\":\"bA==\",\"prev_kv\":true}"))
                .containsOnly(429);
        assertThat(post(http, node, "/api/v1/config/list", "{\"with_content\":true}"))
                .contains(200)
                .isSubsetOf(200, 429);
    }

    private static List<Integer> post(HttpClient http, TestCluster.Node node, String path, String json) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.clientEndpoint() + path))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(json))
                .build();
        var responses = Stream.generate(() -> http.sendAsync(request, BodyHandlers.discarding()))
                .limit(10L * CLIENTS)
                .toList();
        List<Integer> statuses =
                responses.stream().map(response -> response.join().statusCode()).toList();
        System.out.println(path + ": " + statuses);
        return statuses;
    }

    private static void read(HttpClient http, TestCluster.Node node, String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + node.clientEndpoint() + path))
                .header("Accept", path.endsWith("xml") ? "application/xml" : "application/json");
        if (path.equals(RESOLVE)) {
            request.header("Content-Type", "application/json")
                    .POST(BodyPublishers.ofString("{\"service\":\"s0\",\"limit\":10000}"));
        }
        AtomicLong bytes = new AtomicLong();
        var responses = Stream.generate(() -> http.sendAsync(
                        request.build(),
                        BodyHandlers.ofByteArrayConsumer(part -> part.ifPresent(some -> bytes.addAndGet(some.length)))))
                .limit(path.equals(RESOLVE) ? 10 * CLIENTS : CLIENTS)
                .toList();
        List<Integer> statuses = responses.stream()
                .map(CompletableFuture::join)
                .map(HttpResponse::statusCode)
                .toList();
        System.out.println(path + ": " + statuses + ", " + bytes + " bytes");
        assertThat(statuses).as(path).contains(200).isSubsetOf(200, 429, 503);
    }

    /** Registers instances until their budget is used up, and returns about how many fit. */
    private static int fill(TestCluster.Node node, String shape) throws InterruptedException {
        var discovery = DiscoveryGrpc.newFutureStub(node.channel());
        for (int taken = 0; ; taken += 100) {
            var batch = IntStream.range(taken, taken + 100)
                    .mapToObj(i -> discovery.register(RegisterRequest.newBuilder()
                            .setInstance(instance(shape, i))
                            .build()))
                    .toList();
            try {
                for (var registration : batch) {
                    registration.get();
                }
            } catch (ExecutionException e) {
                assertThat(GrpcErrors.fromGrpc(e)).hasMessageStartingWith("memory for services");
                return taken;
            }
        }
    }

    private static Instance.Builder instance(String shape, int i) {
        Instance.Builder instance =
                DiscoveryCalls.persistent("s" + (shape.equals("services") ? i : i / 9_000), "host-" + i, "id-" + i);
        if (shape.equals("large")) {
            IntStream.range(0, 14).forEach(k -> instance.setNode("host-0").putMetadata("m" + k, "m".repeat(1_000)));
        } else if (shape.equals("tags")) {
            // Short strings grow most when they are decoded, and Consul repeats the tags in each check.
            IntStream.range(0, 1_000).forEach(k -> instance.addTags("t" + k));
            IntStream.range(0, 4)
                    .forEach(k -> instance.addChecks(DiscoveryCalls.reported(i + "-" + k).toBuilder()
                            .setInitial(HealthStatus.HEALTH_STATUS_PASSING)));
        }
        return instance;
    }
}
