package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.store.api.v1.AddLearnerRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.EventsGrpc;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.SubscriptionsGrpc;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.WatchGrpc;
import dev.store.server.mesh.xds.v3.AggregatedDiscoveryServiceGrpc;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a learner without a leader sends its subscribers away. It waits for the real timeouts. */
@Tag("full")
@Timeout(180)
class CutOffLearnerTest {
    @TempDir
    Path directory;

    @Test
    void itIsNotReadyAndClosesTheStreamsOfEveryProtocolUntilTheLeaderReturns() throws IOException {
        try (TestCluster cluster = TestCluster.startGrowing(directory, Map.of())) {
            Node voter = cluster.node(0);
            Node learner = cluster.startJoining("n2");
            voter.cluster()
                    .addLearner(AddLearnerRequest.newBuilder()
                            .setName(learner.name())
                            .setClientEndpoint(learner.clientEndpoint())
                            .setRaftEndpoint(learner.raftEndpoint())
                            .build());
            cluster.awaitReady();
            learner.kv()
                    .put(PutRequest.newBuilder()
                            .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8("other")))
                            .build());
            List<CompletableFuture<Status>> streams = subscribe(learner);
            List<CompletableFuture<Integer>> blockingQueries =
                    List.of(get(learner, "/v1/kv/k?index=1"), get(learner, "/v1/health/service/s?index=1"));

            voter.stop();

            assertThat(streams)
                    .allSatisfy(end -> assertThat(end.get().getCode()).isEqualTo(Status.Code.UNAVAILABLE));
            assertThat(blockingQueries)
                    .allSatisfy(status -> assertThat(status.get()).isBetween(500, 503));
            assertThat(get(learner, "/readyz").join()).isEqualTo(503);
            assertThat(learner.server().replica().info().leader()).isNull();

            cluster.restart(voter);
            cluster.awaitReady();
            assertThat(learner.server().replica().info().role()).isEqualTo(MemberRole.MEMBER_ROLE_LEARNER);
        }
    }

    private static List<CompletableFuture<Status>> subscribe(Node node) throws IOException {
        return List.of(
                open(node, WatchGrpc.getWatchMethod(), "create { keys { key: 'k' } }"),
                open(node, DiscoveryGrpc.getWatchServicesMethod(), "service: 's'"),
                open(node, TrafficGrpc.getWatchMethod(), "services: 's'"),
                open(node, ConfigGrpc.getSubscribeMethod(), "start { groups: 'g' instance { id: 'i' } }"),
                open(node, SubscriptionsGrpc.getSubscribeMethod(), "commands { id: 1 services { service: 's' } }"),
                open(node, LocksGrpc.getObserveLockMethod(), "name: 'l'"),
                open(node, EventsGrpc.getWatchMethod(), ""),
                open(node, dev.store.server.etcd.v3.WatchGrpc.getWatchMethod(), "create_request { key: 'k' }"),
                open(
                        node,
                        AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod(),
                        "node { id: 'i' } type_url: 'type.googleapis.com/envoy.config.cluster.v3.Cluster'"));
    }

    /** Opens a stream with a request in protobuf's text format, and completes when the stream closes. */
    private static <Q extends Message, A> CompletableFuture<Status> open(
            Node node, MethodDescriptor<Q, A> method, String request) throws IOException {
        Message.Builder message = method.parseRequest(InputStream.nullInputStream()).toBuilder();
        TextFormat.merge(request, message);
        CompletableFuture<Status> end = new CompletableFuture<>();
        ClientCall<Q, A> call = node.channel().newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(method.parseRequest(message.build().toByteString().newInput()));
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        return end;
    }

    private static CompletableFuture<Integer> get(Node node, String path) {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .sendAsync(
                        HttpRequest.newBuilder(URI.create("http://" + node.clientEndpoint() + path))
                                .build(),
                        HttpResponse.BodyHandlers.discarding())
                .thenApply(HttpResponse::statusCode);
    }
}
