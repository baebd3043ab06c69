package dev.store.spring.discovery;

import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;

/**
 * Keeps the application's registration in line with its readiness and health, if it has a port. The instance is registered as
 * draining when the web server listens, which also replaces the registration of a predecessor that has crashed. It is
 * deregistered before the web server stops. Changes that do not reach the cluster are retried in the background.
 *
 * <p>Readiness drains the instance, but health is a check. If a shared database makes all instances unhealthy, the
 * service's protection therefore keeps them reachable.
 */
final class AutoRegistration
        implements AutoServiceRegistration, SmartLifecycle, ApplicationListener<AvailabilityChangeEvent<?>> {
    private static final Logger LOG = LoggerFactory.getLogger(AutoRegistration.class);
    private static final long RETRY_SECONDS = 2;
    private static final long FIRST_UPDATE_SECONDS = 10;
    private static final Duration DEFAULT_SHUTDOWN_DELAY = Duration.ofSeconds(2);
    private static final Duration MAX_SHUTDOWN_DELAY = Duration.ofMinutes(10);

    private final StoreServiceRegistry registry;
    private final OwnRegistration own;
    private final ApplicationContext context;
    private final @Nullable ActuatorHealth health;
    private final Duration healthInterval;
    private final Duration shutdownDelay;
    private final AtomicBoolean announced = new AtomicBoolean();

    /** Null unless the application is registered. Health indicators may hang, so they have a thread of their own. */
    private volatile @Nullable Threads threads;

    private volatile boolean running;
    private volatile boolean accepting;
    private volatile boolean live = true;
    private volatile boolean wasReady;
    private volatile boolean failing;

    private record Threads(ScheduledExecutorService registration, ScheduledExecutorService health) {}

    AutoRegistration(StoreServiceRegistry registry, OwnRegistration own, Duration ttl, ApplicationContext context) {
        this.registry = registry;
        this.own = own;
        this.context = context;
        this.health = ActuatorHealth.find(context);
        this.healthInterval = ttl.dividedBy(3);
        this.shutdownDelay = Binder.get(context.getEnvironment())
                .bind("store.discovery.shutdown-delay", Duration.class)
                .orElseGet(() -> DEFAULT_SHUTDOWN_DELAY);
        if (shutdownDelay.isNegative() || shutdownDelay.compareTo(MAX_SHUTDOWN_DELAY) > 0) {
            throw new IllegalArgumentException(
                    "store.discovery.shutdown-delay: " + shutdownDelay.toMillis() + "ms (expected: 0 to 10m)");
        }
        // Only SpringApplication publishes readiness.
        this.accepting = !context.containsLocalBean("springApplicationArguments");
    }

    @Override
    public void start() {
        running = true;
        if (own.getPort() <= 0) {
            return;
        }
        registry.setReady(accepting && live);
        if (health != null) {
            registry.setHealth(ActuatorHealth.Result.NOT_READ);
        }
        try {
            registry.register(own);
        } catch (CompletionException e) {
            StoreException reason = GrpcErrors.fromGrpc(GrpcErrors.unwrap(e));
            if (!reason.code().retryable()) {
                throw reason;
            }
            failed(reason);
        }
        Threads started = new Threads(DaemonThread.named("store-registration"), DaemonThread.named("store-health"));
        threads = started;
        var _ = started.registration.scheduleWithFixedDelay(this::synchronize, 0, RETRY_SECONDS, TimeUnit.SECONDS);
        long interval = healthInterval.isZero() ? 5_000 : healthInterval.toMillis();
        var _ = started.health.scheduleWithFixedDelay(this::checkHealth, interval, interval, TimeUnit.MILLISECONDS);
        readinessChanged();
    }

    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<?> event) {
        if (event.getState() instanceof ReadinessState state) {
            accepting = state == ReadinessState.ACCEPTING_TRAFFIC;
        } else if (event.getState() instanceof LivenessState state) {
            live = state == LivenessState.CORRECT;
        }
        readinessChanged();
    }

    private void readinessChanged() {
        boolean ready;
        synchronized (this) {
            ready = accepting && live;
            registry.setReady(ready);
        }
        Threads now = threads;
        if (now == null) {
            return;
        }
        now.registration.execute(this::synchronize);
        if (ready) {
            CompletableFuture<Void> updated = CompletableFuture.runAsync(this::checkHealth, now.health);
            if (!wasReady && !failing) {
                // The application can be found as soon as its start returns. Later events may come from an event loop.
                updated.completeOnTimeout(null, FIRST_UPDATE_SECONDS, TimeUnit.SECONDS)
                        .join();
            }
            wasReady = true;
        }
    }

    private void checkHealth() {
        if (health != null && accepting && live) {
            registry.setHealth(health.read());
        }
        if (!failing) {
            synchronize();
        }
    }

    private void synchronize() {
        try {
            registry.synchronize();
            failing = false;
            if (running && announced.compareAndSet(false, true)) {
                LOG.info("registered: service={} instance={}", own.getServiceId(), own.getInstanceId());
                context.publishEvent(new InstanceRegisteredEvent<>(this, own));
            }
        } catch (RuntimeException e) {
            failed(GrpcErrors.unwrap(e));
        }
    }

    private void failed(Throwable reason) {
        if (!failing) {
            LOG.warn("cannot update the registration, retrying: {}", reason.getMessage());
        }
        failing = true;
    }

    @Override
    public void stop() {
        running = false;
        Threads stopped = threads;
        threads = null;
        if (stopped != null) {
            stopped.registration.shutdown();
            stopped.health.shutdown();
        }
        try {
            registry.deregister(own);
            if (wasReady) {
                // Callers learn of the removal a little later, and the web server must still accept their calls.
                Thread.sleep(shutdownDelay.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            // The instance expires once its heartbeats stop.
            LOG.warn("cannot deregister: {}", GrpcErrors.unwrap(e).getMessage());
        }
        wasReady = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
