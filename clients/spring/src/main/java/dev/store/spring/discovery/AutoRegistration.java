package dev.store.spring.discovery;

import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.SmartLifecycle;

/**
 * Registers the application after it has fully started, if it has a port, and deregisters it at the start of shutdown.
 * If the cluster is unreachable, registration is retried in the background.
 */
final class AutoRegistration implements AutoServiceRegistration, SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(AutoRegistration.class);
    private static final long PAUSE_SECONDS = 2;

    private final StoreServiceRegistry registry;
    private final OwnRegistration own;
    private final Executor later = CompletableFuture.delayedExecutor(PAUSE_SECONDS, TimeUnit.SECONDS);

    /** Guarded by this. */
    private boolean running;

    AutoRegistration(StoreServiceRegistry registry, OwnRegistration own) {
        this.registry = registry;
        this.own = own;
    }

    @Override
    public synchronized void start() {
        running = true;
        if (own.getPort() > 0) {
            register();
        }
    }

    private synchronized void register() {
        if (!running) {
            return;
        }
        try {
            registry.register(own);
            LOG.info("registered: service={} instance={}", own.getServiceId(), own.getInstanceId());
        } catch (RuntimeException e) {
            StoreException reason = GrpcErrors.fromGrpc(GrpcErrors.unwrap(e));
            if (!reason.code().retryable()) {
                throw reason;
            }
            LOG.warn("cannot register yet, retrying: {}", reason.getMessage());
            later.execute(this::register);
        }
    }

    @Override
    public synchronized void stop() {
        running = false;
        try {
            registry.deregister(own);
        } catch (RuntimeException e) {
            // The instance expires once its heartbeats stop.
            LOG.warn("cannot deregister: {}", GrpcErrors.unwrap(e).getMessage());
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return running;
    }
}
