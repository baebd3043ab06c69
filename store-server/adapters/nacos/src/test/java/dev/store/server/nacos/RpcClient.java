package dev.store.server.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.kernel.json.JsonMappers;
import dev.store.server.nacos.wire.BiRequestStreamGrpc;
import dev.store.server.nacos.wire.Metadata;
import dev.store.server.nacos.wire.Payload;
import dev.store.server.nacos.wire.RequestGrpc;
import dev.store.server.testing.TestCluster;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A gRPC client of Nacos on a connection of its own. Its JSON is written with single quotes. */
final class RpcClient implements AutoCloseable {
    private final ManagedChannel channel;
    private final BlockingQueue<Payload> pushes = new LinkedBlockingQueue<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private @Nullable StreamObserver<Payload> stream;
    private String token = "";

    RpcClient(int httpPort, ChannelCredentials credentials) {
        channel = Grpc.newChannelBuilder("127.0.0.1:" + (httpPort + 1_000), credentials)
                .build();
    }

    RpcClient(TestCluster.Node node) {
        this(node.nacosPort(), InsecureChannelCredentials.create());
    }

    static RpcClient connect(TestCluster.Node node) {
        return new RpcClient(node).setUp("10.0.0.1", "{}");
    }

    RpcClient setUp(String address, String labels) {
        ok("ServerCheck", "{}");
        open(address, "{'abilityTable':{},'clientVersion':'test','labels':" + labels + "}");
        assertThat(push("SetupAck")
                        .path("abilityTable")
                        .path("supportPersistentInstanceByGrpc")
                        .asBoolean())
                .isTrue();
        return this;
    }

    void open(String address, String setup) {
        stream = BiRequestStreamGrpc.newStub(channel).requestBiStream(new StreamObserver<>() {
            @Override
            public void onNext(Payload push) {
                pushes.add(push);
            }

            @Override
            public void onError(Throwable failure) {
                ended.complete(true);
            }

            @Override
            public void onCompleted() {
                ended.complete(true);
            }
        });
        stream.onNext(payload("ConnectionSetup", setup, Metadata.newBuilder().setClientIp(address)));
    }

    RpcClient as(String accessToken) {
        token = accessToken;
        return this;
    }

    private static Payload payload(String type, String json, Metadata.Builder metadata) {
        return Payload.newBuilder()
                .setMetadata(metadata.setType(type + "Request"))
                .setBody(Any.newBuilder().setValue(ByteString.copyFromUtf8(json.replace('\'', '"'))))
                .build();
    }

    private static JsonNode body(Payload payload) {
        return JsonMappers.DEFAULT.readTree(payload.getBody().getValue().toByteArray());
    }

    CompletableFuture<JsonNode> send(String type, String json) {
        Payload request = payload(type, json, Metadata.newBuilder().putHeaders("accessToken", token));
        return AdapterCalls.call(channel, RequestGrpc.getRequestMethod(), request)
                .thenApply(RpcClient::body);
    }

    JsonNode ok(String type, String json) {
        JsonNode response = send(type, json).join();
        assertThat(response.path("resultCode").asInt()).as("%s", response).isEqualTo(200);
        return response;
    }

    /** Returns the message of a response that must have an error code. */
    String fails(int errorCode, String type, String json) {
        JsonNode response = send(type, json).join();
        assertThat(response.path("errorCode").asInt()).as("%s", response).isEqualTo(errorCode);
        return response.path("message").asString();
    }

    /** Waits for the next push of a type. */
    JsonNode push(String type) {
        while (true) {
            Payload push = next();
            if (push.getMetadata().getType().equals(type + "Request")) {
                return body(push);
            }
        }
    }

    private Payload next() {
        try {
            return Objects.requireNonNull(pushes.poll(20, TimeUnit.SECONDS), "no push");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    /** Waits for a pushed list of these addresses, and returns the lists before it. */
    List<List<String>> awaitList(String... addresses) {
        List<List<String>> before = new ArrayList<>();
        while (true) {
            List<String> list = hosts(push("NotifySubscriber").path("serviceInfo"));
            if (list.equals(List.of(addresses))) {
                return before;
            }
            before.add(list);
        }
    }

    boolean hasPush() {
        return !pushes.isEmpty();
    }

    boolean isEnded() {
        return ended.isDone();
    }

    static List<String> hosts(JsonNode serviceInfo) {
        return serviceInfo
                .path("hosts")
                .valueStream()
                .map(host ->
                        host.path("ip").asString() + ":" + host.path("port").asInt())
                .toList();
    }

    static String instance(String service, String fields) {
        return "{'type':'registerInstance','serviceName':'" + service + "','instance':{" + fields + "}}";
    }

    void register(String service, String fields) {
        ok("Instance", instance(service, fields));
    }

    JsonNode subscribe(String service) {
        return ok("SubscribeService", "{'subscribe':true,'serviceName':'" + service + "'}")
                .path("serviceInfo");
    }

    JsonNode list(String service) {
        return ok("ServiceQuery", "{'serviceName':'" + service + "'}").path("serviceInfo");
    }

    static String entry(String dataId, String more) {
        return "{'group':'g','dataId':'" + dataId + "'" + (more.isEmpty() ? "" : "," + more) + "}";
    }

    void publish(String dataId, String content) {
        ok("ConfigPublish", entry(dataId, "'content':'" + content + "'"));
    }

    JsonNode query(String dataId) {
        return ok("ConfigQuery", entry(dataId, ""));
    }

    String content(String dataId) {
        return query(dataId).path("content").asString();
    }

    /** Listens to an entry, and returns whether it differs. */
    boolean listen(String dataId, String md5) {
        return !ok("ConfigBatchListen", "{'configListenContexts':[" + entry(dataId, "'md5':'" + md5 + "'") + "]}")
                .path("changedConfigs")
                .isEmpty();
    }

    /** Fetches an entry and listens with its MD5, as a client does after a notice. */
    String refresh(String dataId) {
        JsonNode entry = query(dataId);
        assertThat(listen(dataId, entry.path("md5").asString())).isFalse();
        return entry.path("content").asString();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
