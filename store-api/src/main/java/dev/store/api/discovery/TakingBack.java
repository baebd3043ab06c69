package dev.store.api.discovery;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.OperationId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Undoes a registration that nobody waits for any more.
 *
 * <p>One whose outcome is unknown may still be on its way, at a slow member, and come after the removal. The members refuse it
 * once they have answered an operation that acknowledges its number (RIFL, SOSP 2015), which none does while an older one is under
 * way. So the instance is removed until that has happened, and once more, as it may have come just before.
 */
final class TakingBack {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final ServicesClient services;
    private final RegisteredInstance instance;
    /** Number of the registration; 0 if it has none. */
    private volatile long sequence;
    /** Whether the registration can take no effect any more. */
    private volatile boolean settled;
    /** Whether the removal under way tells the members to refuse the registration. */
    private volatile boolean settling;

    TakingBack(ServicesClient services, RegisteredInstance instance) {
        this.services = services;
        this.instance = instance;
    }

    void registeredAs(OperationId operation) {
        sequence = operation.getSequence();
    }

    /** @param failure how the registration ended; null if it was answered */
    void after(@Nullable Throwable failure) {
        if (failure == null || isUnknown(failure)) {
            settled = failure == null || sequence == 0;
            services.own().markUnwanted(instance);
            ask();
        }
    }

    private void ask() {
        var unused = services.own().inTurn(instance.name(), this::remove).whenComplete((over, failure) -> {
            if (failure == null ? over : !mayPass(failure)) {
                services.own().takenBack(instance);
            } else {
                services.later(PAUSE, this::ask);
            }
        });
    }

    /** Completes with whether nothing is left to do; to be called in the turn of the instance. */
    private CompletableFuture<Boolean> remove() {
        OwnInstances own = services.own();
        own.remove(instance);
        if (!own.isUnwanted(instance) || own.find(instance.name()) != null) {
            return CompletableFuture.completedFuture(true); // Its name is that of another registration of this client.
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

    /** Whether a call that failed may have taken effect all the same. */
    private static boolean isUnknown(Throwable failure) {
        return GrpcErrors.fromGrpc(failure).code().outcome() == ErrorCode.Outcome.UNKNOWN;
    }
}
