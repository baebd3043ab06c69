package dev.store.server.kernel.grpc;

import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Fails calls to services that are switched off with an explanation, where gRPC would only say "Method not found". */
final class RefusedMethods extends HandlerRegistry {
    private final Map<String, StoreException> errorsByPrefix = new ConcurrentHashMap<>();

    void add(String prefix, StoreException error) {
        errorsByPrefix.put(prefix, error);
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
        return errorsByPrefix.entrySet().stream()
                .filter(entry -> name.startsWith(entry.getKey()))
                .findAny()
                .map(entry -> failing(name, GrpcErrors.toGrpc(entry.getValue())))
                .orElse(null);
    }

    private static ServerMethodDefinition<InputStream, InputStream> failing(String name, StatusRuntimeException error) {
        MethodDescriptor<InputStream, InputStream> method = MethodDescriptor.newBuilder(
                        new PassThroughMarshaller(), new PassThroughMarshaller())
                .setType(MethodDescriptor.MethodType.UNKNOWN)
                .setFullMethodName(name)
                .build();
        return ServerMethodDefinition.create(method, (call, headers) -> {
            call.close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
            return new ServerCall.Listener<>() {};
        });
    }
}
