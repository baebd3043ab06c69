package dev.store.compat.proxy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.InsecureServerCredentials;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;

/**
 * An OTLP/gRPC receiver of traces and logs on loopback, for {@code store xds bootstrap --otlp}. It reads the few fields that tests need by
 * their numbers in the OTLP protos.
 */
public final class OtlpReceiver implements AutoCloseable {
    private final Queue<Span> spans = new ConcurrentLinkedQueue<>();
    private final Queue<Map<String, String>> logs = new ConcurrentLinkedQueue<>();
    private final Server server;

    /**
     * A span, with hexadecimal ids.
     *
     * @param parent empty for the root of a trace
     */
    public record Span(String service, String trace, String id, String parent, Map<String, String> attributes) {}

    public OtlpReceiver() throws IOException {
        this(InsecureServerCredentials.create());
    }

    public OtlpReceiver(ServerCredentials credentials) throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials)
                .addService(exporter(
                        "trace.v1.TraceService",
                        (service, span) -> spans.add(
                                new Span(service, hex(span, 1), hex(span, 2), hex(span, 4), attributes(span, 9)))))
                .addService(exporter("logs.v1.LogsService", (service, entry) -> logs.add(attributes(entry, 6))))
                .build()
                .start();
    }

    /** The address as {@code host:port}. */
    public String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    /** The spans so far. Envoy sends them at least every five seconds. */
    public List<Span> spans() {
        return List.copyOf(spans);
    }

    /** The spans of one trace so far. */
    public List<Span> trace(String id) {
        return spans.stream().filter(span -> span.trace.equals(id)).toList();
    }

    /** The attributes of the log records so far. */
    public List<Map<String, String>> logs() {
        return List.copyOf(logs);
    }

    /** Both requests have the same shape: resources, their scopes, and the items of those. */
    private static ServerServiceDefinition exporter(String name, BiConsumer<String, ByteString> items) {
        String service = "opentelemetry.proto.collector." + name;
        MethodDescriptor.Marshaller<Empty> anyMessage = ProtoUtils.marshaller(Empty.getDefaultInstance());
        MethodDescriptor<Empty, Empty> export = MethodDescriptor.newBuilder(anyMessage, anyMessage)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(service + "/Export")
                .build();
        return ServerServiceDefinition.builder(service)
                .addMethod(export, ServerCalls.asyncUnaryCall((request, response) -> {
                    for (ByteString resource : all(request.toByteString(), 1)) {
                        String sender = attributes(first(resource, 1), 1).getOrDefault("service.name", "");
                        all(resource, 2).forEach(scope -> all(scope, 2).forEach(item -> items.accept(sender, item)));
                    }
                    response.onNext(Empty.getDefaultInstance());
                    response.onCompleted();
                }))
                .build();
    }

    private static Map<String, String> attributes(ByteString message, int field) {
        Map<String, String> attributes = new TreeMap<>();
        for (ByteString pair : all(message, field)) {
            attributes.put(
                    first(pair, 1).toStringUtf8(), first(first(pair, 2), 1).toStringUtf8());
        }
        return attributes;
    }

    private static String hex(ByteString message, int field) {
        return HexFormat.of().formatHex(first(message, field).toByteArray());
    }

    private static ByteString first(ByteString message, int field) {
        return all(message, field).stream().findFirst().orElse(ByteString.EMPTY);
    }

    private static List<ByteString> all(ByteString message, int field) {
        try {
            return UnknownFieldSet.parseFrom(message).getField(field).getLengthDelimitedList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
