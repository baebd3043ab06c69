package dev.store.cli.services;

import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServicesClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The registration of {@code store service register}, which can wait in the background for an outage to end. */
final class RetriedRegistration {
    private static final long DEREGISTER_TIMEOUT_MILLIS = 2_000;
    private static final Executor LATER = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

    private final ServicesClient services;
    private final Registration registration;
    private final Context context;

    // Guarded by this.
    private CompletableFuture<RegisteredInstance> attempt = new CompletableFuture<>();
    private @Nullable ErrorCode reported;
    private boolean ended;

    RetriedRegistration(ServicesClient services, Registration registration, Context context) {
        this.services = services;
        this.registration = registration;
        this.context = context;
    }

    /** Registers the instance. Returns null if the cluster is unavailable and the attempts continue. */
    synchronized @Nullable RegisteredInstance start(boolean survivesOutage) {
        attempt = services.register(registration);
        try {
            RegisteredInstance registered = attempt.join();
            warnIfDrained(registered);
            return registered;
        } catch (CompletionException e) {
            StoreException error = GrpcErrors.fromGrpc(e);
            int exitCode = ExitCode.of(error.code());
            if (!survivesOutage || (exitCode != ExitCode.UNAVAILABLE && exitCode != ExitCode.UNKNOWN)) {
                throw error;
            }
            retryLater(error);
            return null;
        }
    }

    private synchronized void retryLater(StoreException error) {
        if (!ended && error.code() != reported) {
            reported = error.code();
            context.err().println("store: not registered yet, retrying while the command runs: " + error.getMessage());
        }
        LATER.execute(this::retry);
    }

    private synchronized void retry() {
        if (ended) {
            return;
        }
        attempt = services.register(registration);
        var _ = attempt.whenCompleteAsync((registered, failure) -> {
            if (failure == null) {
                context.err().println("store: the instance is registered now");
                warnIfDrained(registered);
            } else {
                retryLater(GrpcErrors.fromGrpc(failure));
            }
        });
    }

    private void warnIfDrained(RegisteredInstance registered) {
        if (registered.drainedByOperator()) {
            context.err()
                    .println("store: an operator has drained this instance; end that with `store service drain --off`");
        }
    }

    /** Deregisters the instance, or withdraws the attempt that is in flight. */
    synchronized void deregister() {
        ended = true;
        attempt.cancel(false);
        if (attempt.isCompletedExceptionally()) {
            return;
        }
        RegisteredInstance registered = attempt.join();
        try {
            registered.deregister().get(DEREGISTER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The cluster will detect the missing heartbeats.
            registered.letGo();
        }
    }
}
