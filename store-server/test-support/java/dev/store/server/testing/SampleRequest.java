package dev.store.server.testing;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Generates a request of any type for a name. Every string field is that name, and every list has one element. */
public final class SampleRequest {
    private static final int DEPTH = 4;

    /** Optional fields whose generated values would be rejected as invalid before authorization, or need a further permission. */
    private static final Set<String> LEFT_OUT =
            Set.of("namespace", "operation", "read", "continuation", "secret_groups");

    private SampleRequest() {}

    /** Generates a request for a name. */
    public static DynamicMessage about(String name, Descriptor type) {
        return message(name, type, DEPTH);
    }

    private static DynamicMessage message(String name, Descriptor type, int depth) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            OneofDescriptor choice = field.getRealContainingOneof();
            boolean chosen = choice == null || choice.getField(0) == field;
            Object value = chosen && !LEFT_OUT.contains(field.getName()) ? value(name, field, depth) : null;
            if (value == null) {
                continue;
            }
            if (field.isRepeated()) {
                message.addRepeatedField(field, value);
            } else {
                message.setField(field, value);
            }
        }
        return message.build();
    }

    private static @Nullable Object value(String name, FieldDescriptor field, int depth) {
        return switch (field.getJavaType()) {
            // A shorter upload id would be rejected before authorization.
            case STRING -> field.getName().equals("upload_id") ? "upload-of-caller-" + name : name;
            case BYTE_STRING -> ByteString.copyFromUtf8(name);
            case MESSAGE -> depth == 0 ? null : message(name, field.getMessageType(), depth - 1);
            default -> null;
        };
    }
}
