package dev.store.bench.interfaces;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.store.bench.load.Connections;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends steps of the form {@code CALL Service/Method JSON} as gRPC calls, and reads all their responses. With {@code OPEN} instead of
 * {@code CALL}, it cancels the stream after the first response. Responses are not decoded.
 */
final class GrpcTransport implements Transport {
    static final String OPEN = "OPEN";

    /** Parsing JSON would cost the generator more than most calls cost the server. */
    private static final Cache<Script.Step, Message> REQUESTS =
            CacheBuilder.newBuilder().maximumSize(100_000).build();

    private final Connections connections;
    private final Map<String, Method> methods = new HashMap<>();

    private record Method(MethodDescriptor<Message, byte[]> raw, Message request, Message response) {}

    GrpcTransport(List<String> endpoints, int clients, List<ServiceDescriptor> services) {
        connections = new Connections(endpoints, Math.min(clients, Driver.CLIENTS), 1);
        for (ServiceDescriptor service : services) {
            for (MethodDescriptor<?, ?> method : service.getMethods()) {
                Message request = prototype(method.getRequestMarshaller());
                String name = method.getFullMethodName();
                methods.put(
                        name.substring(name.lastIndexOf('.') + 1),
                        new Method(
                                method.toBuilder(ProtoUtils.marshaller(request), new Bytes())
                                        .build(),
                                request,
                                prototype(method.getResponseMarshaller())));
            }
        }
    }

    private static Message prototype(MethodDescriptor.Marshaller<?> marshaller) {
        return (Message)
                Objects.requireNonNull(((MethodDescriptor.PrototypeMarshaller<?>) marshaller).getMessagePrototype());
    }

    @Override
    public CompletableFuture<Reply> send(int client, Script.Step step) {
        Method method = Objects.requireNonNull(methods.get(step.path()), step.path());
        Message request = REQUESTS.asMap().computeIfAbsent(step, _ -> parse(method.request, step.body()));
        ClientCall<Message, byte[]> call = connections.of(client).newCall(method.raw, CallOptions.DEFAULT);
        boolean open = step.method().equals(OPEN);
        Responses responses =
                new Responses(step.path(), method.response, open ? () -> call.cancel("done", null) : null);
        call.start(responses, new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(request);
        if (!open || method.raw.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        return responses.reply;
    }

    private static Message parse(Message prototype, String json) {
        Message.Builder request = prototype.newBuilderForType();
        try {
            JsonFormat.parser().merge(json, request);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(json + ": " + e.getMessage(), e);
        }
        return request.build();
    }

    @Override
    public void close() {
        connections.close();
    }

    /** Counts the bytes of a call's responses, and keeps the last one. */
    private static final class Responses extends ClientCall.Listener<byte[]> {
        private final CompletableFuture<Reply> reply = new CompletableFuture<>();
        private final String name;
        private final Message prototype;
        private final @Nullable Runnable cancel;
        private byte[] last = {};
        private int bytes;

        /** @param cancel null if the call ends by itself */
        Responses(String name, Message prototype, @Nullable Runnable cancel) {
            this.name = name;
            this.prototype = prototype;
            this.cancel = cancel;
        }

        @Override
        public void onMessage(byte[] message) {
            last = message;
            bytes += message.length;
            if (cancel != null && !reply.isDone()) {
                cancel.run();
                reply.complete(Reply.of(bytes));
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (status.isOk()) {
                reply.complete(new Reply(bytes, this::json, 0));
            } else {
                reply.completeExceptionally(
                        new IOException(name + ": " + status.getCode() + " " + status.getDescription()));
            }
        }

        private String json() {
            try {
                return JsonFormat.printer()
                        .preservingProtoFieldNames()
                        .print(prototype.getParserForType().parseFrom(last));
            } catch (InvalidProtocolBufferException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Leaves a message encoded. */
    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                return message.readNBytes(message.available());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
