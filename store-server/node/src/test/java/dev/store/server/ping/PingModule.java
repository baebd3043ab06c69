package dev.store.server.ping;

import com.google.protobuf.StringValue;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.util.concurrent.CompletableFuture;

/** A minimal module that responds with the caller's address. A ping with the text "wait" never gets a response. */
public final class PingModule implements ServerModule {
    public static final MethodDescriptor<StringValue, StringValue> PING = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(StringValue.getDefaultInstance()),
                    ProtoUtils.marshaller(StringValue.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("ping.Ping/Ping")
            .build();

    @Override
    public void open(ServerContext context, Ports ports) {
        ServiceDescriptor ping =
                ServiceDescriptor.newBuilder("ping.Ping").addMethod(PING).build();
        ports.grpc()
                .add(new ServiceMethods(ping, "ping")
                        .unary(PING, MethodPermission.open(), (caller, request) -> {
                            CompletableFuture<StringValue> response = new CompletableFuture<>();
                            return request.getValue().equals("wait")
                                    ? response
                                    : CompletableFuture.completedFuture(
                                            StringValue.of(caller.via() + " " + caller.address()));
                        })
                        .bound());
    }
}
