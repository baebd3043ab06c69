package dev.store.server.compat.xds;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.Status;
import dev.store.server.compat.xds.v3.AggregatedDiscoveryServiceGrpc;
import dev.store.server.compat.xds.v3.DeltaDiscoveryRequest;
import dev.store.server.compat.xds.v3.DeltaDiscoveryResponse;
import dev.store.server.compat.xds.v3.DiscoveryRequest;
import dev.store.server.compat.xds.v3.DiscoveryResponse;
import dev.store.server.compat.xds.v3.Node;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An xDS test client that sends exactly the requests that a test gives it. */
final class ScriptedClient<Q, A> {
    private static final int PATIENCE_SECONDS = 20;

    private final BlockingQueue<A> answers = new LinkedBlockingQueue<>();
    private final BlockingQueue<Throwable> ends = new LinkedBlockingQueue<>();
    private @Nullable StreamObserver<Q> requests;

    private ScriptedClient() {}

    static ScriptedClient<DiscoveryRequest, DiscoveryResponse> whole(Channel channel) {
        ScriptedClient<DiscoveryRequest, DiscoveryResponse> client = new ScriptedClient<>();
        client.requests = AggregatedDiscoveryServiceGrpc.newStub(channel).streamAggregatedResources(client.observer());
        return client;
    }

    static ScriptedClient<DeltaDiscoveryRequest, DeltaDiscoveryResponse> delta(Channel channel) {
        ScriptedClient<DeltaDiscoveryRequest, DeltaDiscoveryResponse> client = new ScriptedClient<>();
        client.requests = AggregatedDiscoveryServiceGrpc.newStub(channel).deltaAggregatedResources(client.observer());
        return client;
    }

    static Node node(String id) {
        return Node.newBuilder().setId(id).setUserAgentName("gRPC test").build();
    }

    /** A request that subscribes to exactly these resources of a type. */
    static DiscoveryRequest ask(ResourceKind kind, String... names) {
        return DiscoveryRequest.newBuilder()
                .setNode(node("test"))
                .setTypeUrl(kind.url())
                .addAllResourceNames(List.of(names))
                .build();
    }

    /** An ACK of a response. */
    static DiscoveryRequest acknowledge(DiscoveryResponse answer, String... names) {
        return DiscoveryRequest.newBuilder()
                .setTypeUrl(answer.getTypeUrl())
                .setResponseNonce(answer.getNonce())
                .setVersionInfo(answer.getVersionInfo())
                .addAllResourceNames(List.of(names))
                .build();
    }

    /** A NACK of a response. */
    static DiscoveryRequest refuse(DiscoveryResponse answer, String reason, String... names) {
        return acknowledge(answer, names).toBuilder()
                .setVersionInfo("")
                .setErrorDetail(Status.newBuilder().setCode(3).setMessage(reason))
                .build();
    }

    private StreamObserver<A> observer() {
        return new StreamObserver<>() {
            @Override
            public void onNext(A answer) {
                answers.add(answer);
            }

            @Override
            public void onError(Throwable failure) {
                ends.add(failure);
            }

            @Override
            public void onCompleted() {}
        };
    }

    void send(Q request) {
        if (requests != null) {
            requests.onNext(request);
        }
    }

    A next() throws InterruptedException {
        A answer = answers.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        if (answer == null) {
            throw new AssertionError("no response; the stream closed with: " + ends);
        }
        return answer;
    }

    /** Waits until the stream closes, and returns its error. */
    Throwable end() throws InterruptedException {
        Throwable end = ends.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        if (end == null) {
            throw new AssertionError("the stream is still open");
        }
        return end;
    }

    boolean hasAnswer() {
        return !answers.isEmpty();
    }

    void leave() {
        if (requests != null) {
            requests.onError(io.grpc.Status.CANCELLED.asRuntimeException());
        }
    }

    static <M extends Message> M as(Class<M> type, Any resource) {
        try {
            return resource.unpack(type);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }
}
