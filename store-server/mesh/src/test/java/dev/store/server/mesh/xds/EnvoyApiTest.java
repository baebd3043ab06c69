package dev.store.server.mesh.xds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Compares Store's subset of the xDS protos with Envoy's API. Each field must have the same name, number and type. */
class EnvoyApiTest {
    /** The API library is older than these fields. The proxy tests check them with the real Envoy. */
    private static final Set<String> NEWER_FIELDS = Set.of(
            "upstream_connect_mode",
            "max_early_data_bytes",
            "claim_path",
            "request_body_buffer_limit",
            "stream_flush_timeout",
            "request_trailers_mutations",
            "grpc_service",
            "log_name",
            "envoy.type.tracing.v3.CustomTag.value");

    @Test
    void eachFieldMatchesEnvoysApi() {
        List<String> wrong = new ArrayList<>();
        int fields = 0;
        for (Descriptor ours : EnvoyApi.storeMessages()) {
            Descriptor theirs = EnvoyApi.envoyMessage(ours);
            for (FieldDescriptor field : ours.getFields()) {
                fields++;
                FieldDescriptor real = theirs.findFieldByName(field.getName());
                if (real == null
                        ? !NEWER_FIELDS.contains(field.getName()) && !NEWER_FIELDS.contains(field.getFullName())
                        : !signature(real).equals(signature(field))) {
                    wrong.add(field.getFullName() + ": " + signature(field) + ", but in Envoy "
                            + (real == null ? "nothing" : signature(real)));
                }
            }
        }

        assertThat(fields).isGreaterThan(100);
        assertThat(wrong).isEmpty();
    }

    private static String signature(FieldDescriptor field) {
        String type = switch (field.getJavaType()) {
            case MESSAGE -> field.isMapField() ? "map" : field.getMessageType().getFullName();
            case ENUM -> values(field.getEnumType());
            default -> field.getType().toString();
        };
        return field.getNumber() + (field.isRepeated() ? " repeated " : " ") + type;
    }

    private static String values(EnumDescriptor type) {
        Set<String> values = new HashSet<>();
        for (EnumValueDescriptor value : type.getValues()) {
            values.add(value.getName() + "=" + value.getNumber());
        }
        return type.getFullName() + values;
    }

    @Test
    void noFileIsLeftOut() {
        assertThat(EnvoyApi.files()).extracting(FileDescriptor::getName).hasSizeGreaterThan(20);
    }
}
