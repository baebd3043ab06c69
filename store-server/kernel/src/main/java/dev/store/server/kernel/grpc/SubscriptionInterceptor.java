package dev.store.server.kernel.grpc;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.admission.WorkClass;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthGrpc;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Rejects new subscriptions while the cluster makes progress without this member, because they would get no updates. */
public final class SubscriptionInterceptor implements ServerInterceptor {
    private final Function<MethodDescriptor<?, ?>, WorkClass> classes;
    private final BooleanSupplier leftBehind;

    public SubscriptionInterceptor(Function<MethodDescriptor<?, ?>, WorkClass> classes, BooleanSupplier leftBehind) {
        this.classes = classes;
        this.leftBehind = leftBehind;
    }

    /** The error that sends a subscriber to another member. */
    public static StoreException leftBehind() {
        return new StoreException(
                ErrorCode.NOT_READY, "this member does not keep up with the leader; use another member");
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (leftBehind.getAsBoolean() && streamsChanges(call.getMethodDescriptor())) {
            throw leftBehind();
        }
        return next.startCall(call, headers);
    }

    /** The watch of gRPC's health service is about the node itself. */
    private boolean streamsChanges(MethodDescriptor<?, ?> method) {
        return classes.apply(method) == WorkClass.SUBSCRIPTION
                && !method.getType().serverSendsOneMessage()
                && !HealthGrpc.SERVICE_NAME.equals(method.getServiceName());
    }
}
