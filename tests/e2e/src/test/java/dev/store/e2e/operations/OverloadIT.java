package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HeartbeatOutcome;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.api.v1.WatchServicesResponse;
import dev.store.harness.Await;
import dev.store.harness.Distribution;
import dev.store.harness.NodeClient;
import dev.store.harness.StoreCommand;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Offers a member with a small heap and a small file limit twice the streams, and twice the connections, that it can hold. */
@Timeout(600)
class OverloadIT {
    private static final int PORT = StoreCommand.freeBasePort();
    private static final int FILES = 800;
    private static final InstanceRef INSTANCE = InstanceRef.newBuilder()
            .setService("shop")
            .setId("1")
            .setNode("host")
            .build();

    @TempDir
    static Path directory;

    private static String session;

    private final List<NodeClient> crowd = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        shell("ulimit -n " + FILES
                + " && STORE_SERVER_JVM_OPTS='-Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1' bin/store cluster start --nodes 1 --wait 5m --base-port "
                + PORT);
        try (NodeClient client = new NodeClient("127.0.0.1:" + PORT)) {
            DiscoveryGrpc.newBlockingStub(client.channel())
                    .register(RegisterRequest.newBuilder()
                            .setInstance(Instance.newBuilder()
                                    .setService("shop")
                                    .setId("1")
                                    .setNode("host")
                                    .setAddress("127.0.0.1")
                                    .setTtlMs(600_000))
                            .build());
        }
        http("PUT", "/v1/agent/service/register", "{\"Name\":\"web\",\"Check\":{\"TTL\":\"10m\"}}");
        session =
                http("PUT", "/v1/session/create", "{\"TTL\":\"10m\"}").replaceAll("(?s).*\"([0-9a-f-]{36})\".*", "$1");
        http("POST", "/v3/lease/grant", "{\"ID\":7,\"TTL\":600}");
    }

    @AfterAll
    static void stop() throws IOException {
        shell("bin/store cluster destroy --yes");
    }

    @AfterEach
    void recoversWhenTheCrowdLeaves() {
        crowd.forEach(NodeClient::close);
        Await.until(Await.TIMEOUT, "room for a subscription", () -> {
            try (NodeClient client = connect()) {
                return watch(client).join().isOk();
            }
        });
    }

    @Test
    void surplusSubscriptionsAreRefusedAndNothingElse() throws IOException {
        List<NodeClient> clients = Stream.generate(this::connect).limit(4).toList();
        offerTwiceTheCapacity(
                () -> clients.stream()
                        .flatMap(client -> Stream.generate(() -> watch(client)).limit(250)),
                "calls and streams in flight");

        vitalWorkIsServed();
        connect().put("a", ByteString.EMPTY, Await.TIMEOUT);
    }

    @Test
    void surplusConnectionsAreRefusedButAnAdmittedApplicationGetsBackIn() throws IOException {
        offerTwiceTheCapacity(() -> Stream.generate(() -> watch(connect())).limit(20), "connections in use");

        vitalWorkIsServed();
        shell("bin/store put from operator --timeout 20s");
    }

    /** Opens subscriptions in waves, until as many were refused with the message as were admitted. */
    private static void offerTwiceTheCapacity(Supplier<Stream<CompletableFuture<Status>>> wave, String message) {
        int admitted = 0;
        int refused = 0;
        while (admitted == 0 || refused < admitted) {
            for (CompletableFuture<Status> subscription : wave.get().toList()) {
                Status status = subscription.join();
                if (status.isOk()) {
                    admitted++;
                } else if (status.getCode() != Status.Code.UNAVAILABLE) {
                    assertThat(status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
                    assertThat(status.getDescription()).contains(message);
                    refused++;
                }
            }
        }
    }

    /** Every request here comes on a new connection. */
    private void vitalWorkIsServed() throws IOException {
        shell("bin/store status --timeout 1m | grep 'node1.*refuses clients'");
        assertThat(DiscoveryGrpc.newBlockingStub(connect().channel())
                        .heartbeat(
                                HeartbeatRequest.newBuilder().addRefs(INSTANCE).build())
                        .getOutcomesList())
                .containsExactly(HeartbeatOutcome.HEARTBEAT_OUTCOME_ALIVE);
        http("PUT", "/v1/agent/check/pass/service:web", "");
        http("PUT", "/v1/session/renew/" + session, "");
        http("PUT", "/eureka/apps/SHOP/host:1", "");
        assertThat(http("POST", "/v3/lease/keepalive", "{\"ID\":7}")).contains("\"600\"");
        assertThat(http("GET", "/metrics", "")).contains("store_expiry_paused_seconds_total");
    }

    private NodeClient connect() {
        NodeClient client = new NodeClient("127.0.0.1:" + PORT);
        crowd.add(client);
        return client;
    }

    private static CompletableFuture<Status> watch(NodeClient client) {
        CompletableFuture<Status> outcome = new CompletableFuture<>();
        DiscoveryGrpc.newStub(client.channel())
                .watchServices(
                        WatchServicesRequest.newBuilder().setService("shop").build(), new StreamObserver<>() {
                            @Override
                            public void onNext(WatchServicesResponse response) {
                                outcome.complete(Status.OK);
                            }

                            @Override
                            public void onError(Throwable failure) {
                                outcome.complete(Status.fromThrowable(failure));
                            }

                            @Override
                            public void onCompleted() {
                                outcome.complete(Status.UNKNOWN);
                            }
                        });
        return outcome;
    }

    private static String http(String method, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + PORT + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join();
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(200);
        return response.body();
    }

    private static void shell(String line) throws IOException {
        Map<String, String> environment =
                Map.of("STORE_ENDPOINTS", "127.0.0.1:" + PORT, "STORE_LOCAL_DIR", directory + "/cluster");
        StoreCommand.Result result = new StoreCommand(
                        Distribution.find(), Files.createTempDirectory(directory, "command"), environment)
                .shell("cd .. && " + line);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }
}
