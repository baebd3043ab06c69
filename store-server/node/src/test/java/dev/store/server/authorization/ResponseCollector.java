package dev.store.server.authorization;

import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Sends many requests at once and keeps everything that comes back: responses, errors, headers and trailers. Streams stay open, and
 * go on collecting, until this is closed.
 */
final class ResponseCollector implements AutoCloseable {
    private static final int IN_FLIGHT = 64;

    /** A stream or a lock may never respond. After this time it no longer delays the next requests. */
    private static final long SILENCE_MS = 1_000;

    private final Semaphore slots = new Semaphore(IN_FLIGHT);
    private final Queue<Probe> probes = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> cancellations = new ConcurrentLinkedQueue<>();

    /** One request and what was received for it so far. */
    static final class Probe {
        private final String route;
        private final Object request;
        private final Queue<String> received = new ConcurrentLinkedQueue<>();
        private final CompletableFuture<Boolean> responded = new CompletableFuture<>();

        private Probe(String route, Object request) {
            this.route = route;
            this.request = request;
        }

        String route() {
            return route;
        }

        /** Adds a part of the response. */
        void receive(String text) {
            received.add(text);
        }

        /** The server has handled the request. */
        void responded() {
            responded.complete(true);
        }

        String received() {
            return String.join("", received);
        }

        @Override
        public String toString() {
            return (route + " {" + request + "} -> " + received()).replaceAll("[^ -~]+", " ");
        }
    }

    /** Waits for a free slot, and registers a request that is about to be sent. */
    Probe start(String route, Object request) {
        slots.acquireUninterruptibly();
        Probe probe = new Probe(route, request);
        probes.add(probe);
        var _ = probe.responded
                .copy()
                .completeOnTimeout(false, SILENCE_MS, TimeUnit.MILLISECONDS)
                .thenRun(slots::release);
        return probe;
    }

    void onClose(Runnable cancel) {
        cancellations.add(cancel);
    }

    /** Calls a gRPC method. A stream of requests gets this one request and stays open. */
    void call(Channel channel, MethodDescriptor<DynamicMessage, DynamicMessage> method, Message request) {
        Probe probe = start(method.getFullMethodName(), request);
        MethodDescriptor.Marshaller<Message> anyMessage = ProtoUtils.<Message>marshaller(request);
        ClientCall<Message, DynamicMessage> call = channel.newCall(
                method.toBuilder(anyMessage, method.getResponseMarshaller()).build(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(DynamicMessage response) {
                        probe.receive(response.toByteString().toString(StandardCharsets.ISO_8859_1));
                        probe.responded();
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        probe.receive(status + " " + trailers);
                        probe.responded();
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(request);
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        onClose(() -> call.cancel("the test is over", null));
    }

    /** Waits until every request has a response or has been idle for a while. */
    void awaitAll() {
        slots.acquireUninterruptibly(IN_FLIGHT);
        slots.release(IN_FLIGHT);
    }

    Stream<Probe> stream() {
        return probes.stream();
    }

    @Override
    public void close() {
        cancellations.forEach(Runnable::run);
    }
}
