package dev.store.cli.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.KVGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import org.junit.jupiter.api.Test;

/** Tests {@link Effect}. */
class EffectTest {
    @Test
    void everyListedMethodExists() throws ReflectiveOperationException {
        for (String name : Sets.union(Effect.READS, Effect.IDEMPOTENT_WRITES)) {
            Class<?> stubs = Class.forName("dev.store.api.v1." + name.substring(0, name.indexOf('/')) + "Grpc");
            var service =
                    (ServiceDescriptor) stubs.getMethod("getServiceDescriptor").invoke(null);
            assertThat(service.getMethods())
                    .extracting(MethodDescriptor::getFullMethodName)
                    .contains("store.v1." + name);
        }
    }

    @Test
    void onlyListedMethodsMayBeRepeated() {
        assertThat(Effect.of(KVGrpc.getGetMethod())).isEqualTo(Effect.READ);
        assertThat(Effect.of(KVGrpc.getPutMethod())).isEqualTo(Effect.IDEMPOTENT_WRITE);
        assertThat(Effect.of(ClusterGrpc.getRemoveMethod())).isEqualTo(Effect.WRITE);
    }
}
