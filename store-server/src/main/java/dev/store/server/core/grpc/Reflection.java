package dev.store.server.core.grpc;

import dev.store.raft.Caller;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.util.List;
import java.util.stream.Stream;

/** Server reflection, by which tools learn the services of a node. */
public final class Reflection {
    private Reflection() {}

    /** In both versions of the protocol, for callers who are known. */
    public static List<ServerServiceDefinition> services() {
        return Stream.of(ProtoReflectionServiceV1.newInstance(), v1alpha())
                .map(service -> ForeignServices.gated(service.bindService(), Caller.STORE, Rule.known()))
                .toList();
    }

    /** Python's grpcio-reflection, among others, asks by no other. */
    @SuppressWarnings("deprecation")
    private static BindableService v1alpha() {
        return io.grpc.protobuf.services.ProtoReflectionService.newInstance();
    }
}
