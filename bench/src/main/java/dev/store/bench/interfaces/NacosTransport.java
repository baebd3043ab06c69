package dev.store.bench.interfaces;

import com.google.protobuf.Empty;
import dev.store.bench.fleet.NacosPayload;
import dev.store.bench.load.Connections;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Sends steps of the form {@code CALL TYPE JSON} in the gRPC protocol of Nacos. Each client has a connection of its own. */
final class NacosTransport implements Transport {
    private static final MethodDescriptor<Empty, Empty> REQUEST =
            method("Request/request", MethodDescriptor.MethodType.UNARY);
    private static final MethodDescriptor<Empty, Empty> STREAM =
            method("BiRequestStream/requestBiStream", MethodDescriptor.MethodType.BIDI_STREAMING);

    private final Connections connections;

    NacosTransport(List<String> endpoints, int clients) {
        connections = new Connections(endpoints, clients, 1);
        for (int client = 0; client < clients; client++) {
            CompletableFuture<Boolean> setUp = new CompletableFuture<>();
            ClientCall<Empty, Empty> stream = connections.of(client).newCall(STREAM, CallOptions.DEFAULT);
            stream.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onMessage(Empty push) {
                            setUp.complete(true);
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            setUp.completeExceptionally(status.asRuntimeException());
                        }
                    },
                    new Metadata());
            stream.request(Integer.MAX_VALUE);
            stream.sendMessage(payload("ConnectionSetup", "{\"abilityTable\": {}}"));
            var _ = setUp.join();
        }
    }

    /** A payload travels as the unknown fields of an empty message. */
    private static MethodDescriptor<Empty, Empty> method(String name, MethodDescriptor.MethodType type) {
        var marshaller = ProtoUtils.marshaller(Empty.getDefaultInstance());
        return MethodDescriptor.newBuilder(marshaller, marshaller)
                .setFullMethodName(name)
                .setType(type)
                .build();
    }

    private static Empty payload(String type, String json) {
        return Empty.newBuilder()
                .setUnknownFields(NacosPayload.of(type + "Request", json).encode("127.0.0.1", null))
                .build();
    }

    @Override
    public CompletableFuture<Reply> send(int client, Script.Step step) {
        return connections
                .request(client, REQUEST, payload(step.path(), step.body()))
                .thenApply(message -> {
                    try {
                        NacosPayload response = NacosPayload.parse(message.toByteString());
                        if (!response.ends().contains("\"resultCode\":200")) {
                            throw new IllegalStateException(step.path() + ": " + response.ends());
                        }
                        return new Reply(response.json().size(), response::ends, 0);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    @Override
    public void close() {
        connections.close();
    }
}
