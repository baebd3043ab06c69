package dev.store.server.kernel.subscription;

import dev.store.api.v1.SubscriptionCommand;
import dev.store.raft.Caller;
import dev.store.server.kernel.auth.MethodPermission;
import io.grpc.MethodDescriptor;
import java.util.function.Function;

/**
 * A kind of data that clients can subscribe to.
 *
 * @param request takes the request from the command that starts a subscription
 * @param method the method that serves one such subscription, which names it in the audit log
 * @param permission the rule of that method
 * @param <Q> the request that starts a subscription
 */
public record Topic<Q>(
        Function<SubscriptionCommand, Q> request,
        Function<Q, String> namespace,
        MethodDescriptor<Q, ?> method,
        MethodPermission<Q> permission,
        Factory<Q> factory) {
    /** Validates an authorized request, and starts its subscription. The stream then pulls without being woken. */
    @FunctionalInterface
    public interface Factory<Q> {
        Subscription open(Caller caller, Q request, Subscriber subscriber);
    }
}
