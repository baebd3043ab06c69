package dev.store.spring.discovery;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/**
 * The Spring Cloud service registry, which registers the application and sends its heartbeats. The instance is draining
 * unless the application is ready and its status is {@code UP}. That drain is the application's own: it ends with the
 * process, and ending it does not end an operator's drain. Thread-safe.
 */
public final class StoreServiceRegistry implements ServiceRegistry<OwnRegistration> {
    private static final String UP = "UP";
    private static final List<String> STATUSES = List.of(UP, "DOWN", "OUT_OF_SERVICE", "STARTING");
    private static final String CHECK = "health";

    private final StoreClient client;

    // The wanted state.
    private volatile @Nullable OwnRegistration wanted;
    private volatile String status = UP;
    private volatile boolean ready = true;

    /** Null if the instance has no health check. */
    private volatile ActuatorHealth.@Nullable Result health;

    // What the cluster has confirmed; null if that is unknown. Guarded by this.
    private @Nullable RegisteredInstance instance;
    private @Nullable Boolean sentDraining;
    private ActuatorHealth.@Nullable Result sentHealth;

    StoreServiceRegistry(StoreClient client) {
        this.client = client;
    }

    @Override
    public synchronized void register(@Nullable OwnRegistration own) {
        wanted = Objects.requireNonNull(own, "registration");
        status = UP;
        sentDraining = null;
        synchronize();
    }

    void setReady(boolean ready) {
        this.ready = ready;
    }

    void setHealth(ActuatorHealth.Result health) {
        this.health = health;
    }

    /** Sends the part of the wanted state that the cluster has not confirmed. */
    synchronized void synchronize() {
        OwnRegistration own = wanted;
        if (own == null) {
            return;
        }
        boolean draining = !ready || !status.equals(UP);
        ActuatorHealth.Result now = health;
        RegisteredInstance registered = instance;
        if (registered == null || !Objects.equals(sentDraining, draining)) {
            sentDraining = null;
            if (registered != null && draining) {
                registered.drain().join();
            } else {
                Registration registration =
                        now == null ? own.toStore() : own.toStore().reportedCheck(CHECK);
                registered = client.services()
                        .register(draining ? registration.draining() : registration)
                        .join();
                instance = registered;
                sentHealth = null;
            }
            sentDraining = draining;
        }
        if (now != null && !now.equals(sentHealth) && !draining) {
            sentHealth = null;
            registered.report(CHECK, now.status(), now.output()).join();
            sentHealth = now;
        }
    }

    @Override
    public void deregister(@Nullable OwnRegistration own) {
        Objects.requireNonNull(own, "registration");
        close();
    }

    /** {@code DOWN}, {@code OUT_OF_SERVICE} and {@code STARTING} drain the instance, and {@code UP} ends that drain. */
    @Override
    public void setStatus(OwnRegistration own, String status) {
        String name = status.toUpperCase(Locale.ROOT);
        if (!STATUSES.contains(name)) {
            throw new IllegalArgumentException("status: " + status + " (expected: one of " + STATUSES + ")");
        }
        this.status = name;
        synchronize();
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public <T> T getStatus(OwnRegistration own) {
        if (wanted == null) {
            return (T) "UNKNOWN";
        }
        return (T) (status.equals(UP) && !ready ? "OUT_OF_SERVICE" : status);
    }

    @Override
    public void close() {
        // Before the lock, so that waiting retries end.
        wanted = null;
        synchronized (this) {
            RegisteredInstance registered = instance;
            instance = null;
            if (registered != null) {
                registered.close();
            }
        }
    }
}
