package dev.store.compat.differential.etcd;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.etcd.jetcd.api.ResponseHeader;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.function.Supplier;

/** The comparable form of a gRPC call's result. Revisions are kept, because both servers begin at revision 1. */
final class CallResult {
    private CallResult() {}

    /** The response as text, or the status code and message of the error. */
    static String of(Supplier<? extends Message> call) {
        try {
            return text(call.get());
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() + ": " + e.getStatus().getDescription();
        }
    }

    static String text(Message message) {
        return TextFormat.printer().emittingSingleLine(true).printToString(normalized(message));
    }

    /** Replaces the cluster id, member id and term in all headers by whether they are set. */
    static Message normalized(Message message) {
        if (message instanceof ResponseHeader header) {
            return header.toBuilder()
                    .setClusterId(header.getClusterId() == 0 ? 0 : 1)
                    .setMemberId(header.getMemberId() == 0 ? 0 : 1)
                    .setRaftTerm(header.getRaftTerm() == 0 ? 0 : 1)
                    .build();
        }
        Message.Builder builder = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                builder.setField(
                        field,
                        value instanceof List<?> list
                                ? list.stream()
                                        .map(element -> normalized((Message) element))
                                        .toList()
                                : normalized((Message) value));
            }
        });
        return builder.build();
    }
}
