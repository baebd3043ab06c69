package dev.store.api.discovery;

import dev.store.api.client.LiveResource;
import dev.store.api.client.ResumingStream;
import dev.store.api.discovery.CheckReports.Report;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.RegisterResponse;
import dev.store.api.v1.UpdateInstanceRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An instance that this client has registered, and sends heartbeats for if it is ephemeral. If the cluster removes it,
 * the client registers it again with its latest health, weight and draining state. Thread-safe.
 */
public final class RegisteredInstance implements LiveResource, AutoCloseable {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final ServicesClient services;
    private final InstanceRef name;
    private final CheckReports reports = new CheckReports();
    private volatile String replacedAddress = "";
    private volatile boolean drainedByOperator;

    /** When the cluster last confirmed the registration. */
    private volatile long confirmedNanos = System.nanoTime();

    /** Whether the cluster has since said that the instance is removed or belongs to another process. */
    private volatile boolean displaced;

    private Instance description;
    private @Nullable CompletableFuture<Void> returning;

    RegisteredInstance(ServicesClient services, Instance description) {
        this.services = services;
        this.description = description;
        this.name = InstanceRef.newBuilder()
                .setService(description.getService())
                .setNode(description.getNode())
                .setId(description.getId())
                .build();
    }

    /** Service, node and id. */
    InstanceRef name() {
        return name;
    }

    /** A reference that matches the instance only while it belongs to this client's registration. */
    InstanceRef ref() {
        return name.toBuilder().setRegistration(services.own().registration()).build();
    }

    private synchronized Instance description() {
        return description;
    }

    boolean ephemeral() {
        return ttlMs() > 0;
    }

    long ttlMs() {
        return description().getTtlMs();
    }

    void registered(RegisterResponse response) {
        confirmed(true);
        replacedAddress = response.getReplacedAddress();
        drainedByOperator = response.getOverride().getDraining();
    }

    /** Records the cluster's response to a heartbeat or a registration. */
    void confirmed(boolean registered) {
        confirmedNanos = System.nanoTime();
        displaced = !registered;
    }

    /**
     * Whether the instance is not known to be registered: the cluster has confirmed no heartbeat for two intervals, another process
     * has registered the same name, or this client no longer maintains the instance.
     */
    @Override
    public boolean stale() {
        return displaced
                || !services.own().has(this)
                || error().isPresent()
                || (ephemeral() && System.nanoTime() - confirmedNanos > 2 * HeartbeatSender.interval(this));
    }

    /** Only closing the client ends the heartbeats for good. They are retried after every other error. */
    @Override
    public Optional<StoreException> error() {
        return services.own().isAbandoned(this) ? Optional.of(ResumingStream.clientClosed()) : Optional.empty();
    }

    /** Whether an operator's earlier drain applied when the instance was registered, so that it gets no traffic. */
    public boolean drainedByOperator() {
        return drainedByOperator;
    }

    /**
     * The address of the instance that this registration replaced, if that address was different. Unless the instance
     * has moved, this means that two machines use the same node and id.
     */
    public Optional<String> replacedAddress() {
        return Optional.of(replacedAddress).filter(address -> !address.isEmpty());
    }

    void inheritReports(RegisteredInstance before) {
        reports.inherit(before.reports, description());
    }

    /** Records an update that the cluster has applied. */
    synchronized void changed(UpdateInstanceRequest.Builder change) {
        Instance.Builder changed = description.toBuilder();
        if (change.hasDraining()) {
            changed.setDraining(change.getDraining());
        }
        if (change.hasWeight()) {
            changed.setWeight(change.getWeight());
        }
        description = changed.build();
    }

    /** Registers the instance again in its latest state, after the cluster has removed it. */
    CompletableFuture<Void> registerAgain() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        synchronized (this) {
            CompletableFuture<Void> running = returning;
            if (running != null && !running.isDone()) {
                return running;
            }
            returning = done;
        }
        var _ = services.own()
                .serialized(name, this::register)
                .thenCompose(back -> repeatReports())
                .whenComplete((back, failure) -> {
                    if (failure == null) {
                        done.complete(null);
                    } else {
                        done.completeExceptionally(GrpcErrors.unwrap(failure));
                    }
                });
        return done;
    }

    /**
     * Registers until the cluster has the current state, which can change during the call. Does nothing if the instance
     * was released.
     */
    private CompletableFuture<Void> register() {
        if (!services.own().has(this)) {
            return CompletableFuture.completedFuture(null);
        }
        Instance sent = description();
        return services.send(sent).thenCompose(response -> {
            confirmed(true);
            return sent.equals(description()) ? CompletableFuture.completedFuture(null) : register();
        });
    }

    /** Resends the last report of each check, which the cluster may have removed with the instance. */
    CompletableFuture<Void> repeatReports() {
        return CompletableFuture.allOf(reports.all().stream().map(this::repeat).toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> repeat(Report report) {
        return services.send(ref(), report).handle((done, failure) -> failure).thenCompose(failure -> {
            Report last = reports.last(report.check());
            if (last != null && !last.equals(report)) {
                return repeat(last); // This resend may have overwritten a newer report.
            }
            if (failure != null
                    && shouldResend(GrpcErrors.fromGrpc(failure))
                    && services.own().has(this)) {
                services.later(PAUSE, () -> {
                    var _ = repeat(report);
                });
            }
            return CompletableFuture.completedFuture(null);
        });
    }

    /** Whether the report should be sent again after this error. */
    private static boolean shouldResend(StoreException failure) {
        return switch (failure.code()) {
            case INSTANCE_NOT_FOUND, CHECK_NOT_FOUND, INVALID_ARGUMENT -> false;
            default -> true;
        };
    }

    /** Drains the instance, so that it gets no new traffic before it shuts down. */
    public CompletableFuture<Void> drain() {
        UpdateInstanceRequest.Builder change =
                UpdateInstanceRequest.newBuilder().setRef(ref()).setDraining(true);
        return services.update(change).exceptionallyCompose(failure -> {
            if (!isRemovedByCluster(failure)) {
                return CompletableFuture.failedFuture(GrpcErrors.unwrap(failure));
            }
            changed(change);
            return registerAgain();
        });
    }

    /**
     * Reports the health of a {@linkplain Registration#reportedCheck reported check}. If the cluster has removed the
     * instance, it is registered again with this report.
     */
    public CompletableFuture<Void> report(String check, Health health, String output) {
        Report report = new Report(check, health, output);
        reports.note(report);
        return services.send(ref(), report).exceptionallyCompose(failure -> {
            StoreException error = GrpcErrors.fromGrpc(failure);
            if (isRemovedByCluster(error)) {
                return registerAgain();
            }
            if (!shouldResend(error)) {
                reports.discard(report);
            }
            return CompletableFuture.failedFuture(error);
        });
    }

    /** Whether the error means that the cluster has removed an instance that this client still sends heartbeats for. */
    private boolean isRemovedByCluster(Throwable failure) {
        StoreException error = GrpcErrors.fromGrpc(failure);
        return error.code() == ErrorCode.INSTANCE_NOT_FOUND
                && !error.details().containsKey("replaced")
                && ephemeral()
                && services.own().has(this);
    }

    /**
     * Stops the heartbeats and deregisters the instance. Returns false if it was already gone, or if this or another
     * process has since registered it again. If the cluster is unreachable, the result is an error, and the client
     * deregisters an ephemeral instance when it can.
     */
    public CompletableFuture<Boolean> deregister() {
        return services.own().serialized(name, () -> {
            RegisteredInstance present = services.own().find(name);
            services.own().remove(this);
            return present == null || present == this
                    ? services.remove(ref()).whenComplete((found, failure) -> removeLaterIfUnreached(failure))
                    : CompletableFuture.completedFuture(false);
        });
    }

    /** A new leader restarts every TTL, so callers would otherwise get this instance for a whole TTL after an outage. */
    private void removeLaterIfUnreached(@Nullable Throwable failure) {
        if (failure != null
                && ephemeral()
                && GrpcErrors.fromGrpc(failure).code().retryable()) {
            new RegistrationRollback(services, this).after(null);
        }
    }

    /** Stops the heartbeats without deregistering. An ephemeral instance then expires. */
    public void letGo() {
        services.own().remove(this);
    }

    /** Deregisters the instance and waits for the result. */
    @Override
    public void close() {
        deregister().join();
    }
}
