package dev.store.server.nacos;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.kernel.grpc.LocalChannel;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.nacos.wire.BiRequestStreamGrpc;
import dev.store.server.nacos.wire.Payload;
import dev.store.server.nacos.wire.RequestGrpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.netty.channel.Channel;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The two gRPC methods of Nacos. Unary calls belong to the stream on the same TCP connection, and each payload has its own credential. */
final class RpcServices {

    private static final Payload HEALTHY = Payloads.of("HealthCheckResponse", Json.bytes(Payloads.success()));

    private final Connections connections;
    private final RpcRequests requests;
    private final RequestCounts counts;

    RpcServices(Shared shared, Connections connections) {
        this.connections = connections;
        this.requests = new RpcRequests(shared);
        this.counts = shared.backend().requests();
    }

    /**
     * Any unary call may be the health check that keeps instances alive; the calls that it causes are admitted by their own class. The
     * stream is not paced like a subscription, because a client that waits for its setup gives up and opens yet another connection.
     */
    Map<ServerServiceDefinition, WorkClass> bound() {
        return Map.of(
                ServerServiceDefinition.builder(RequestGrpc.getServiceDescriptor())
                        .addMethod(RequestGrpc.getRequestMethod(), this::unary)
                        .build(),
                WorkClass.HEARTBEAT,
                ServerServiceDefinition.builder(BiRequestStreamGrpc.getServiceDescriptor())
                        .addMethod(BiRequestStreamGrpc.getRequestBiStreamMethod(), this::stream)
                        .build(),
                WorkClass.REGISTRATION);
    }

    private static Channel channel(ServerCall<?, ?> call) {
        Channel channel = call.getAttributes().get(GrpcPort.CONNECTION);
        if (channel == null) {
            throw new StoreException(ErrorCode.CONNECTION_LOST, "the connection is closed");
        }
        return channel;
    }

    private ServerCall.Listener<Payload> unary(ServerCall<Payload, Payload> call, Metadata headers) {
        Channel channel = channel(call);
        return ServerCalls.<Payload, Payload>asyncUnaryCall(
                        (request, response) -> UnaryResponses.respond(response, () -> respond(channel, request)))
                .startCall(call, headers);
    }

    private CompletableFuture<Payload> respond(Channel channel, Payload request) {
        boolean begins = request.getMetadata().getType().equals("ServerCheckRequest");
        Connection connection = connections.of(channel, begins);
        connection.heard();
        if (begins) {
            return CompletableFuture.completedFuture(serverCheck(connection));
        }
        return connection.whenSetUp().thenCompose(_ -> serve(connection, request));
    }

    private Payload serverCheck(Connection connection) {
        // A failed call sends the client to another member.
        connections.requireServing();
        return Payloads.of(
                "ServerCheckResponse",
                Json.bytes(Payloads.success()
                        .put("connectionId", connection.id())
                        .put("supportAbilityNegotiation", true)));
    }

    private CompletableFuture<Payload> serve(Connection connection, Payload request) {
        String type = request.getMetadata().getType();
        if (!connection.isOpen()) {
            return error(Payloads.NOT_SET_UP, "the connection is not set up; connect again");
        } else if (type.equals("HealthCheckRequest")) {
            return CompletableFuture.completedFuture(HEALTHY);
        }
        RpcRequests.Route route = RpcRequests.ROUTES.get(type);
        if (route == null) {
            return error(
                    Payloads.UNKNOWN_TYPE,
                    Errors.unsupported(ConfigRequests.abbreviate(type)).getMessage());
        }
        long startNanos = System.nanoTime();
        return Backend.start(() -> {
                    connections.requireServing();
                    return route.handler().serve(requests, call(connection, type, route, request));
                })
                .handle((json, failure) -> {
                    StoreException error = failure == null ? null : Errors.reported(failure);
                    counts.add(type, error);
                    if ((error != null && error.code().retryable())
                            || System.nanoTime() - startNanos >= Connections.SLOW_NANOS) {
                        connection.loop().execute(connection::troubled);
                    }
                    return Payloads.of(
                            route.response(),
                            error == null ? json : Payloads.failure(Errors.status(error), error.getMessage()));
                });
    }

    private RpcRequests.Call call(Connection connection, String type, RpcRequests.Route route, Payload request) {
        Map<String, String> headers = request.getMetadata().getHeadersMap();
        String token = headers.getOrDefault("accessToken", headers.getOrDefault("Authorization", ""));
        LocalChannel.Client client = new LocalChannel.Client(
                connection.peer(), Sender.credential(token), Backend.VIA, type, route.work(), null, null);
        return new RpcRequests.Call(
                connection, new RpcSender(connections.local(), client, connection.loop()), body(request));
    }

    private static Fields body(Payload payload) {
        return Fields.ofJson("body", payload.getBody().getValue().toByteArray());
    }

    private static CompletableFuture<Payload> error(int code, @Nullable String message) {
        return CompletableFuture.completedFuture(Payloads.of(Payloads.ERROR, Payloads.failure(code, message)));
    }

    private ServerCall.Listener<Payload> stream(ServerCall<Payload, Payload> call, Metadata headers) {
        connections.requireServing();
        Connection connection = connections.of(channel(call), true);
        connection.attach(call);
        call.sendHeaders(new Metadata());
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Payload message) {
                connection.heard();
                // All other messages are acknowledgements, which do not say that anything was applied.
                if (message.getMetadata().getType().equals("ConnectionSetupRequest")) {
                    connection.setUp(message.getMetadata().getClientIp(), body(message));
                }
                call.request(1);
            }

            @Override
            public void onReady() {
                connection.flush();
            }

            @Override
            public void onHalfClose() {
                connection.disconnected();
            }

            @Override
            public void onCancel() {
                connection.disconnected();
            }

            @Override
            public void onComplete() {
                // The member has closed the call itself.
                connection.close(Backend.stopping());
            }
        };
    }
}
