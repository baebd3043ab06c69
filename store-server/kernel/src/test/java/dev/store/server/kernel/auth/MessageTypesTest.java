package dev.store.server.kernel.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.PutResponse;
import io.grpc.MethodDescriptor;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the lookup of a method's protobuf types. */
class MessageTypesTest {
    @Test
    void theTypesAreTheSameWithAndWithoutASchema() {
        MethodDescriptor<?, ?> generated = KVGrpc.getPutMethod();
        MethodDescriptor<?, ?> withoutSchema =
                generated.toBuilder().setSchemaDescriptor(null).build();

        assertThat(List.of(generated, withoutSchema)).allSatisfy(method -> {
            assertThat(MessageTypes.request(method)).isSameAs(PutRequest.getDescriptor());
            assertThat(MessageTypes.responseType(method)).isSameAs(PutResponse.getDescriptor());
        });
    }
}
