package dev.store.api.discovery;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.OperationId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Rolls back a registration whose caller has abandoned it.
 *
 * <p>A registration with an unknown outcome may still be in flight at a slow member, and arrive after the
 * deregistration. Each write of a client has a sequence number, and acknowledges the numbers that the client no longer
 * waits for. The members reject the late registration once they have applied a write that acknowledges its number
 * (RIFL, SOSP 2015). But no write acknowledges that number while an older write is in flight. The instance is therefore
 * deregistered repeatedly until a deregistration has acknowledged it. It is then deregistered once more, because the
 * registration may have arrived just before.
 */
final class RegistrationRollback {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final ServicesClient services;
    private final RegisteredInstance instance;
    /** The sequence number of the registration; 0 if it has none. */
    private volatile long sequence;
    /** Whether the registration can no longer take effect. */
    private volatile boolean settled;
    /** Whether the deregistration in flight acknowledges the registration's sequence number. */
    private volatile boolean settling;

    RegistrationRollback(ServicesClient services, RegisteredInstance instance) {
        this.services = services;
        this.instance = instance;
    }

    void registeredAs(OperationId operation) {
        sequence = operation.getSequence();
    }

    /**
     * Starts the rollback if the registration may have taken effect.
     *
     * @param failure the registration's error; null if it succeeded
     */
    void after(@Nullable Throwable failure) {
        if (failure == null || isUnknown(failure)) {
            settled = failure == null || sequence == 0;
            services.own().markUnwanted(instance);
            sendRequest();
        }
    }

    private void sendRequest() {
        var _ = services.own().serialized(instance.name(), this::remove).whenComplete((over, failure) -> {
            if (failure == null ? over : !mayPass(failure)) {
                services.own().rolledBack(instance);
            } else {
                services.later(PAUSE, this::sendRequest);
            }
        });
    }

    /**
     * Deregisters once, and completes with whether the rollback is finished. Must be called through
     * {@link OwnInstances#serialized}.
     */
    private CompletableFuture<Boolean> remove() {
        OwnInstances own = services.own();
        own.remove(instance);
        if (!own.isUnwanted(instance) || own.find(instance.name()) != null) {
            return CompletableFuture.completedFuture(true); // This client has registered the same name again.
        }
        boolean last = settled;
        return services.remove(instance.ref(), operation -> settling = operation.getAcknowledgedBelow() > sequence)
                .thenApply(found -> {
                    settled = last || settling;
                    return last;
                });
    }

    private static boolean mayPass(Throwable failure) {
        return isUnknown(failure) || GrpcErrors.fromGrpc(failure).code().retryable();
    }

    /** Whether a failed call may nevertheless have taken effect. */
    private static boolean isUnknown(Throwable failure) {
        return GrpcErrors.fromGrpc(failure).code().outcome() == ErrorCode.Outcome.UNKNOWN;
    }
}
