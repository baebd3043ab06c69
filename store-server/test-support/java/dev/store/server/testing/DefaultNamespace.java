package dev.store.server.testing;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import java.util.Map;

/** A client interceptor that sets the namespace of requests that name none. It does nothing until it is given one. */
final class DefaultNamespace implements ClientInterceptor {
    private volatile String namespace = "";

    void set(String name) {
        namespace = name;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        String name = namespace;
        ClientCall<Q, A> call = next.newCall(method, options);
        if (name.isEmpty()) {
            return call;
        }
        return new SimpleForwardingClientCall<>(call) {
            @Override
            @SuppressWarnings("unchecked") // A message's builder builds the same type.
            public void sendMessage(Q request) {
                super.sendMessage((Q) inNamespace((Message) request, name));
            }
        };
    }

    private static Message inNamespace(Message request, String name) {
        Message.Builder copy = request.toBuilder();
        FieldDescriptor field = request.getDescriptorForType().findFieldByName("namespace");
        if (field != null) {
            return request.getField(field).equals("")
                    ? copy.setField(field, name).build()
                    : request;
        }
        // The request of a stream has it in a nested message.
        for (Map.Entry<FieldDescriptor, Object> set : request.getAllFields().entrySet()) {
            if (set.getValue() instanceof Message nested) {
                copy.setField(set.getKey(), inNamespace(nested, name));
            }
        }
        return copy.build();
    }
}
