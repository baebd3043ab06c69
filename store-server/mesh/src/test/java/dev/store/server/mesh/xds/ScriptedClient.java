package dev.store.server.mesh.xds;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.Status;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.v3.AggregatedDiscoveryServiceGrpc;
import dev.store.server.mesh.xds.v3.DeltaDiscoveryRequest;
import dev.store.server.mesh.xds.v3.DeltaDiscoveryResponse;
import dev.store.server.mesh.xds.v3.DiscoveryRequest;
import dev.store.server.mesh.xds.v3.DiscoveryResponse;
import dev.store.server.mesh.xds.v3.Node;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An xDS test client that sends exactly the requests that a test gives it. */
public final class ScriptedClient<Q, A> {
    private static final int TIMEOUT_SECONDS = 20;

    private final BlockingQueue<A> responses = new LinkedBlockingQueue<>();
    private final BlockingQueue<Throwable> closures = new LinkedBlockingQueue<>();
    private @Nullable StreamObserver<Q> requests;

    private ScriptedClient() {}

    public static ScriptedClient<DiscoveryRequest, DiscoveryResponse> stateOfTheWorld(Channel channel) {
        ScriptedClient<DiscoveryRequest, DiscoveryResponse> client = new ScriptedClient<>();
        client.requests = AggregatedDiscoveryServiceGrpc.newStub(channel).streamAggregatedResources(client.observer());
        return client;
    }

    public static ScriptedClient<DeltaDiscoveryRequest, DeltaDiscoveryResponse> delta(Channel channel) {
        ScriptedClient<DeltaDiscoveryRequest, DeltaDiscoveryResponse> client = new ScriptedClient<>();
        client.requests = AggregatedDiscoveryServiceGrpc.newStub(channel).deltaAggregatedResources(client.observer());
        return client;
    }

    public static Node node(String id) {
        return Node.newBuilder().setId(id).setUserAgentName("gRPC test").build();
    }

    /** A request that subscribes to exactly these resources of a type. */
    public static DiscoveryRequest subscribe(ResourceKind kind, String... names) {
        return DiscoveryRequest.newBuilder()
                .setNode(node("test"))
                .setTypeUrl(kind.url())
                .addAllResourceNames(List.of(names))
                .build();
    }

    /** An ACK of a response. */
    public static DiscoveryRequest ack(DiscoveryResponse response, String... names) {
        return DiscoveryRequest.newBuilder()
                .setTypeUrl(response.getTypeUrl())
                .setResponseNonce(response.getNonce())
                .setVersionInfo(response.getVersionInfo())
                .addAllResourceNames(List.of(names))
                .build();
    }

    /** A NACK of a response. */
    public static DiscoveryRequest nack(DiscoveryResponse response, String reason, String... names) {
        return ack(response, names).toBuilder()
                .setVersionInfo("")
                .setErrorDetail(Status.newBuilder().setCode(3).setMessage(reason))
                .build();
    }

    private StreamObserver<A> observer() {
        return new StreamObserver<>() {
            @Override
            public void onNext(A response) {
                responses.add(response);
            }

            @Override
            public void onError(Throwable failure) {
                closures.add(failure);
            }

            @Override
            public void onCompleted() {}
        };
    }

    public void send(Q request) {
        if (requests != null) {
            requests.onNext(request);
        }
    }

    public A next() throws InterruptedException {
        A response = responses.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (response == null) {
            throw new AssertionError("no response; the stream closed with: " + closures);
        }
        return response;
    }

    /** Waits until the stream closes, and returns its error. */
    public Throwable awaitClose() throws InterruptedException {
        Throwable awaitClose = closures.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (awaitClose == null) {
            throw new AssertionError("the stream is still open");
        }
        return awaitClose;
    }

    public boolean hasResponse() {
        return !responses.isEmpty();
    }

    public void disconnect() {
        if (requests != null) {
            requests.onError(io.grpc.Status.CANCELLED.asRuntimeException());
        }
    }

    public static <M extends Message> M as(Class<M> type, Any resource) {
        try {
            return resource.unpack(type);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }
}
