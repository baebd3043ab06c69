package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.WatchGrpc;
import dev.store.api.v1.WatchRequest;
import dev.store.api.v1.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the streams of {@link Calls}. */
class CallsTest {
    private final List<String> operations = new ArrayList<>();
    private Runnable duringCancel = () -> {};

    /** gRPC throws on such a write, which would close a subscription for good. */
    @Test
    void aWriteThatRacesWithTheCancellationIsDropped() {
        ChannelFactory channels = new ChannelFactory(
                InsecureChannelCredentials.create(), null, 10, new ColdStart(), null, new Recorder(), false);
        ClientContext context = new ClientContext(new Endpoints(List.of("127.0.0.1:1"), channels, false), false, null);
        try (StoreClient client = new StoreClient(new CallScope(context, CallSettings.DEFAULT))) {
            Calls.Stream<WatchRequest> stream = client.calls().stream(WatchGrpc.getWatchMethod(), ignoring());
            duringCancel = () -> {
                stream.send(WatchRequest.getDefaultInstance());
                stream.halfClose();
            };

            stream.send(WatchRequest.getDefaultInstance());
            stream.cancel();

            assertThat(operations).containsExactly("send", "cancel");
        }
    }

    @Test
    void namespacesBeyondTheLimitShareATrackerThatNeverGoesBack() {
        try (StoreClient client = StoreClient.connect("127.0.0.1:1")) {
            int last = 2 * ClientContext.MAX_TRACKED_NAMESPACES;
            for (int i = 1; i <= last; i++) {
                client.namespace("n" + i).calls().saw(i);
            }

            assertThat(client.namespace("n1").calls().seen()).isEqualTo(1);
            assertThat(client.namespace("n" + (last - 1)).calls().seen()).isEqualTo(last);
        }
    }

    @Test
    void aStreamThatTriesMembersInTurnAlsoReachesAFullOne() {
        ChannelFactory channels = new ChannelFactory(
                InsecureChannelCredentials.create(), null, 10, new ColdStart(), null, new Recorder(), false);
        Endpoints endpoints = new Endpoints(List.of("127.0.0.1:1", "127.0.0.1:2"), channels, false);
        Endpoint full = endpoints.all().get(1);
        List<String> tried = new ArrayList<>();
        try (StoreClient client =
                new StoreClient(new CallScope(new ClientContext(endpoints, false, null), CallSettings.DEFAULT))) {
            for (int attempt = 0; attempt < 4; attempt++) {
                full.failed(ErrorCode.OVERLOADED, full.channel());
                client.calls().stream(WatchGrpc.getWatchMethod(), ignoring(), tried);
            }

            assertThat(tried).containsExactlyInAnyOrderElementsOf(endpoints.addresses());
        }
    }

    private static Calls.StreamListener<WatchResponse> ignoring() {
        return new Calls.StreamListener<>() {
            @Override
            public void onMessage(WatchResponse message) {}

            @Override
            public void onEnd(@Nullable StoreException error) {}
        };
    }

    /** Records the operations on a call, and never connects. */
    private final class Recorder implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new ClientCall<>() {
                @Override
                public void start(Listener<R> listener, Metadata headers) {}

                @Override
                public void request(int messages) {}

                @Override
                public void cancel(@Nullable String message, @Nullable Throwable cause) {
                    operations.add("cancel");
                    duringCancel.run();
                }

                @Override
                public void halfClose() {
                    operations.add("halfClose");
                }

                @Override
                public void sendMessage(Q message) {
                    operations.add("send");
                }
            };
        }
    }
}
