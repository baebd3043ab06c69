package dev.store.api.discovery;

import dev.store.api.discovery.Reports.Report;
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
 * An instance that this client has registered, and keeps alive if it is ephemeral. Should the cluster forget it, it comes back
 * as it was last: with the health, the weight and the state of draining that this client has told. Thread-safe.
 */
public final class RegisteredInstance implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final ServicesClient services;
    private final InstanceRef name;
    private final Reports reports = new Reports();
    private volatile String replacedAddress = "";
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

    /** Names the instance as long as it is that of this client. */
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
        replacedAddress = response.getReplacedAddress();
    }

    /**
     * The address of the instance whose place this one has taken, if that was another address. Unless it has moved, two machines use
     * the same node and id.
     */
    public Optional<String> replacedAddress() {
        return Optional.of(replacedAddress).filter(address -> !address.isEmpty());
    }

    void takeOver(RegisteredInstance before) {
        reports.takeOver(before.reports, description());
    }

    /** Takes note of a change that has taken effect. */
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

    /** Registers it again as it was last, after the cluster has forgotten it. */
    CompletableFuture<Void> again() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        synchronized (this) {
            CompletableFuture<Void> running = returning;
            if (running != null && !running.isDone()) {
                return running;
            }
            returning = done;
        }
        var unused = services.own()
                .inTurn(name, this::register)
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

    /** Until the cluster has what is wanted now: it may be drained meanwhile, or be let go of before its turn comes. */
    private CompletableFuture<Void> register() {
        if (!services.own().has(this)) {
            return CompletableFuture.completedFuture(null);
        }
        Instance sent = description();
        return services.send(sent)
                .thenCompose(
                        response -> sent.equals(description()) ? CompletableFuture.completedFuture(null) : register());
    }

    /** Says again what was reported last of each check: the cluster may have forgotten it with the instance. */
    CompletableFuture<Void> repeatReports() {
        return CompletableFuture.allOf(reports.all().stream().map(this::repeat).toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> repeat(Report report) {
        return services.send(ref(), report).handle((done, failure) -> failure).thenCompose(failure -> {
            Report last = reports.last(report.check());
            if (last != null && !last.equals(report)) {
                return repeat(last); // What was reported meanwhile may have been overtaken.
            }
            if (failure != null
                    && isOpen(GrpcErrors.fromGrpc(failure))
                    && services.own().has(this)) {
                services.later(PAUSE, () -> {
                    var unused = repeat(report);
                });
            }
            return CompletableFuture.completedFuture(null);
        });
    }

    /** Whether an error says nothing of the report, so that it is to be sent again. */
    private static boolean isOpen(StoreException failure) {
        return switch (failure.code()) {
            case INSTANCE_NOT_FOUND, CHECK_NOT_FOUND, INVALID_ARGUMENT -> false;
            default -> true;
        };
    }

    /** Keeps new callers away, before it ends. */
    public CompletableFuture<Void> drain() {
        UpdateInstanceRequest.Builder change =
                UpdateInstanceRequest.newBuilder().setRef(ref()).setDraining(true);
        return services.update(change).exceptionallyCompose(failure -> {
            if (!isForgotten(failure)) {
                return CompletableFuture.failedFuture(GrpcErrors.unwrap(failure));
            }
            changed(change);
            return again();
        });
    }

    /**
     * Reports the health of a check that was registered as reported. If the cluster has forgotten the instance, it is registered
     * again with what was reported.
     */
    public CompletableFuture<Void> report(String check, Health health, String output) {
        Report report = new Report(check, health, output);
        reports.note(report);
        return services.send(ref(), report).exceptionallyCompose(failure -> {
            StoreException error = GrpcErrors.fromGrpc(failure);
            if (isForgotten(error)) {
                return again();
            }
            if (!isOpen(error)) {
                reports.forget(report);
            }
            return CompletableFuture.failedFuture(error);
        });
    }

    /** Whether the cluster does not know an instance any more that this client keeps alive. */
    private boolean isForgotten(Throwable failure) {
        StoreException error = GrpcErrors.fromGrpc(failure);
        return error.code() == ErrorCode.INSTANCE_NOT_FOUND
                && !error.details().containsKey("replaced")
                && ephemeral()
                && services.own().has(this);
    }

    /**
     * Sends no more heartbeats, and removes it; false if it was gone already, or was registered anew since, by this process or
     * by another.
     */
    public CompletableFuture<Boolean> deregister() {
        return services.own().inTurn(name, () -> {
            RegisteredInstance present = services.own().find(name);
            services.own().remove(this);
            return present == null || present == this
                    ? services.remove(ref())
                    : CompletableFuture.completedFuture(false);
        });
    }

    /** Sends no more heartbeats, but leaves it to the cluster to find that out. */
    public void letGo() {
        services.own().remove(this);
    }

    /** Removes it and waits for that. */
    @Override
    public void close() {
        deregister().join();
    }
}
