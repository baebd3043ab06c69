package dev.store.server.kernel.auth;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.Objects;

/**
 * Finds the protobuf types of a gRPC method, from its schema if it has one. Asking a message for its type first looks
 * up all its accessors by reflection. For all methods together, that would slow a node's start.
 */
final class MessageTypes {
    private MessageTypes() {}

    static Descriptor request(MethodDescriptor<?, ?> method) {
        return method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema
                ? schema.getMethodDescriptor().getInputType()
                : ofPrototype(method.getRequestMarshaller());
    }

    static Descriptor responseType(MethodDescriptor<?, ?> method) {
        return method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema
                ? schema.getMethodDescriptor().getOutputType()
                : ofPrototype(method.getResponseMarshaller());
    }

    private static Descriptor ofPrototype(Marshaller<?> marshaller) {
        Object prototype = ((PrototypeMarshaller<?>) marshaller).getMessagePrototype();
        return ((Message) Objects.requireNonNull(prototype)).getDescriptorForType();
    }
}
