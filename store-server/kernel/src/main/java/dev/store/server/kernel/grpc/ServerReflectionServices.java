package dev.store.server.kernel.grpc;

import dev.store.raft.Caller;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.auth.ThirdPartyServices;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.util.List;
import java.util.stream.Stream;

/** gRPC server reflection, which lets tools such as grpcurl discover a node's services. */
public final class ServerReflectionServices {
    private ServerReflectionServices() {}

    /** Both versions of the reflection service. They require a caller with at least one permission. */
    public static List<ServerServiceDefinition> services() {
        return Stream.of(ProtoReflectionServiceV1.newInstance(), v1alpha())
                .map(service -> ThirdPartyServices.authorized(
                        service.bindService(), Caller.STORE, MethodPermission.anyPermission()))
                .toList();
    }

    /** Some clients, including Python's grpcio-reflection, use only this version. */
    @SuppressWarnings("deprecation")
    private static BindableService v1alpha() {
        return io.grpc.protobuf.services.ProtoReflectionService.newInstance();
    }
}
