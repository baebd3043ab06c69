package dev.store.server.core.grpc;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** Rejects new subscriptions while the cluster makes progress without this member, because they would get no updates. */
public final class SubscriptionInterceptor implements ServerInterceptor {

    /** The methods that stream changes. The watch of gRPC's health service is about the node itself. */
    private static final Pattern SUBSCRIPTION =
            Pattern.compile("(?!grpc\\.).*/(Watch.*|Observe.*|Subscribe|.*AggregatedResources)");

    private final BooleanSupplier leftBehind;

    public SubscriptionInterceptor(BooleanSupplier leftBehind) {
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
        if (leftBehind.getAsBoolean()
                && SUBSCRIPTION
                        .matcher(call.getMethodDescriptor().getFullMethodName())
                        .matches()) {
            throw leftBehind();
        }
        return next.startCall(call, headers);
    }
}
