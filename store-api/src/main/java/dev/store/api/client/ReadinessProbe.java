package dev.store.api.client;

import com.google.protobuf.Int32Value;
import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Asks a member whether it is ready for another client, with gRPC's health check. That needs no permission. */
final class ReadinessProbe extends ClientCall.Listener<Int32Value> {
    /** The wrapper types are encoded like the messages of grpc.health.v1, which saves applications a dependency. */
    private static final MethodDescriptor<StringValue, Int32Value> CHECK = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(StringValue.getDefaultInstance()),
                    ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("grpc.health.v1.Health/Check")
            .build();

    /** Distinguishes a client that wants to stay from a monitor. */
    private static final Metadata.Key<String> PROBE = Metadata.Key.of("store-probe", Metadata.ASCII_STRING_MARSHALLER);

    private static final int SERVING = 1;

    /** A member that takes longer is too busy for more clients. */
    private static final long TIMEOUT_NANOS = 2_000_000_000L;

    /** The result of a health check. */
    enum Health {
        READY,
        NOT_READY,
        /** A proxy has responded, which does not pass health checks on. */
        UNKNOWN,
        NO_RESPONSE
    }

    private final CompletableFuture<Health> result = new CompletableFuture<>();
    private boolean serving;

    private ReadinessProbe() {}

    static boolean isCheck(MethodDescriptor<?, ?> method) {
        return method.getFullMethodName().equals(CHECK.getFullMethodName());
    }

    /** Probes a member. The result never fails. */
    static CompletableFuture<Boolean> isReady(Endpoint endpoint) {
        ManagedChannel channel = endpoint.channel();
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            // Such a channel fails calls until its next attempt to connect, which may be two minutes away.
            channel.enterIdle();
        }
        return ask(channel, TIMEOUT_NANOS).thenApply(health -> health == Health.READY);
    }

    /** Asks whether the client may move to a connection. A member that is full says no. */
    static CompletableFuture<Health> ask(ManagedChannel channel, long timeoutNanos) {
        Metadata headers = new Metadata();
        headers.put(PROBE, "1");
        return send(channel, timeoutNanos, headers);
    }

    /** Checks a connection that the client uses. A member responds to this before it does other work. */
    static CompletableFuture<Health> check(ManagedChannel channel, long timeoutNanos) {
        return send(channel, timeoutNanos, new Metadata());
    }

    private static CompletableFuture<Health> send(ManagedChannel channel, long timeoutNanos, Metadata headers) {
        ReadinessProbe probe = new ReadinessProbe();
        ClientCall<StringValue, Int32Value> call =
                channel.newCall(CHECK, CallOptions.DEFAULT.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS));
        call.start(probe, headers);
        call.request(2);
        call.sendMessage(StringValue.of("ready"));
        call.halfClose();
        return probe.result;
    }

    @Override
    public void onMessage(Int32Value status) {
        serving = status.getValue() == SERVING;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        if (status.isOk()) {
            result.complete(serving ? Health.READY : Health.NOT_READY);
        } else if (!Connection.isFromMember(trailers)) {
            result.complete(Health.NO_RESPONSE);
        } else {
            result.complete(status.getCode() == Status.Code.UNIMPLEMENTED ? Health.UNKNOWN : Health.NOT_READY);
        }
    }
}
