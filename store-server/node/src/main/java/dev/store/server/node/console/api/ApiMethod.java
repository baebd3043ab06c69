package dev.store.server.node.console.api;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * One method of the JSON API.
 *
 * @param path the service and the method in lower kebab case, such as {@code kv/stream-range}
 * @param grpc the gRPC method that it calls
 */
public record ApiMethod(String path, MethodDescriptor<Message, Message> grpc) {
    /** The streams that change nothing are named with one of these verbs. */
    private static final Pattern READ_ONLY = Pattern.compile("(Watch|Observe|Subscribe).*");

    /** The bidirectional methods that send one response per request, and complete after the last one. */
    private static final Set<String> REQUEST_RESPONSE = Set.of("lease/keep-alive", "discovery/heartbeat-stream");

    /** The method's definition in its proto file. */
    public Descriptors.MethodDescriptor proto() {
        return ((ProtoMethodDescriptorSupplier) Objects.requireNonNull(grpc.getSchemaDescriptor()))
                .getMethodDescriptor();
    }

    /** Whether the response is a stream of server-sent events. */
    public boolean isStream() {
        return !grpc.getType().serverSendsOneMessage();
    }

    /** Whether the method can also be called with GET, which is all that a browser's {@code EventSource} can send. */
    public boolean allowsGet() {
        return isStream() && READ_ONLY.matcher(proto().getName()).matches();
    }

    /** Whether the call can wait for as long as the client stays connected. */
    boolean waits() {
        return allowsGet() || proto().getInputType().findFieldByName("wait_ms") != null;
    }

    /** Whether the request stream is closed after its only message. Closing it would cancel a subscription. */
    boolean closesRequests() {
        return grpc.getType().clientSendsOneMessage() || !isStream() || REQUEST_RESPONSE.contains(path);
    }

    /** The request without any field. */
    Message emptyRequest() {
        return Objects.requireNonNull(
                ((MethodDescriptor.PrototypeMarshaller<Message>) grpc.getRequestMarshaller()).getMessagePrototype());
    }
}
