package dev.store.server.eureka;

import com.linecorp.armeria.common.QueryParams;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DeregisterResponse;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HeartbeatOutcome;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedInstance;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.kernel.records.Records;
import io.grpc.Channel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Eureka's write operations, translated into calls of the discovery service. Most depend on the stored instance, so
 * they use optimistic concurrency: they read the cluster's current state, write only if the instance has not changed
 * since, and otherwise retry.
 */
final class EurekaWrites {
    private static final int ATTEMPTS = 8;
    private static final int MAX_REPLACED = 8;

    private final Applications applications;
    private final Records records;
    private final LongSupplier wallClockMillis;

    EurekaWrites(Applications applications, Records records, LongSupplier wallClockMillis) {
        this.applications = applications;
        this.records = records;
        this.wallClockMillis = wallClockMillis;
    }

    /**
     * A write request.
     *
     * @param store makes calls on behalf of the caller
     * @param id the instance id; empty for a registration
     * @param replicated whether the request says that a Eureka server forwarded it
     * @param services the current services of the application for which the caller has a permission
     */
    record WriteRequest(
            Channel store,
            String application,
            String id,
            QueryParams params,
            boolean replicated,
            Supplier<List<ResolvedService>> services) {}

    CompletableFuture<?> register(WriteRequest write, JsonNode form) {
        Instance instance = EurekaRegistration.of(form, write.application);
        return retrying(
                () -> {
                    List<ResolvedService> own = write.services.get().stream()
                            .filter(service -> service.name().equals(instance.getService()))
                            .toList();
                    List<EurekaInstance> earlier = applications.withId(own, instance.getId());
                    Instance.Builder next =
                            merged(instance, earlier.isEmpty() ? null : registered(earlier.get(0)), write.replicated);
                    return write(write, next, EurekaInstance.ADDED, earlier);
                },
                1);
    }

    private Instance.Builder merged(Instance form, @Nullable Instance before, boolean replicated) {
        Instance.Builder next = form.toBuilder();
        EurekaFields.set(next, EurekaFields.SERVICE_UP, 0);
        if (EurekaFields.get(form, EurekaFields.DIRTY) == null) {
            // The clocks of members differ, and that must not make a later registration look older.
            boolean byServer = before != null && EurekaFields.get(before, EurekaFields.DIRTY_BY_SERVER) != null;
            long earliest = before != null && byServer ? EurekaFields.number(before, EurekaFields.DIRTY, 0) : 0;
            EurekaFields.set(next, EurekaFields.DIRTY, Math.max(earliest, wallClockMillis.getAsLong()));
            EurekaFields.set(next, EurekaFields.DIRTY_BY_SERVER, "true");
        }
        if (before == null) {
            return next;
        }
        if (EurekaFields.number(before, EurekaFields.DIRTY, Long.MIN_VALUE)
                > EurekaFields.number(next, EurekaFields.DIRTY, 0)) {
            // A delayed registration only renews the lease.
            return before.toBuilder();
        }
        // Eureka has no weights and tags, so an operator has set these through another interface.
        next.setWeight(before.getWeight()).addAllTags(before.getTagsList());
        if (next.getVersion().isEmpty() && !before.containsMetadata("version")) {
            next.setVersion(before.getVersion());
        }
        EurekaFields.set(next, EurekaFields.SERVICE_UP, EurekaFields.get(before, EurekaFields.SERVICE_UP));
        return StatusState.of(before)
                .registeredAgain(StatusState.of(form), replicated)
                .writeTo(next);
    }

    /**
     * Renews a lease. Status 404 asks the client to register again.
     *
     * @return the stored instance if a replicating server sent an older timestamp, and therefore needs the newer state
     */
    CompletableFuture<Optional<EurekaInstance>> renew(WriteRequest write) {
        Long sent = dirtyTimestamp(write);
        EurekaInstance known = applications.find(write.services.get(), write.id);
        if (known != null && !mustRegister(known, sent)) {
            return renew(write, known, sent);
        }
        // This member may not have applied the last registration yet.
        return records.fresh(ReadOptions.getDefaultInstance())
                .thenCompose(revision -> renew(write, found(write), sent));
    }

    private static CompletableFuture<Optional<EurekaInstance>> renew(
            WriteRequest write, EurekaInstance target, @Nullable Long sent) {
        if (isUnknown(target)) {
            throw EurekaException.notFound();
        }
        return heartbeat(write, target).thenApply(done -> {
            if (mustRegister(target, sent)) {
                throw EurekaException.notFound();
            }
            boolean older =
                    sent != null && sent < EurekaFields.number(target.instance(), EurekaFields.DIRTY, Long.MIN_VALUE);
            return older && write.replicated ? Optional.of(target) : Optional.empty();
        });
    }

    private static boolean mustRegister(EurekaInstance target, @Nullable Long sent) {
        return isUnknown(target)
                || (sent != null && sent > EurekaFields.number(target.instance(), EurekaFields.DIRTY, Long.MAX_VALUE));
    }

    private static boolean isUnknown(EurekaInstance target) {
        return StatusState.of(target.instance()).current() == EurekaStatus.UNKNOWN;
    }

    private static CompletableFuture<?> heartbeat(WriteRequest write, EurekaInstance target) {
        HeartbeatRequest request =
                HeartbeatRequest.newBuilder().addRefs(target.ref()).build();
        return AdapterCalls.call(write.store, DiscoveryGrpc.getHeartbeatMethod(), request)
                .thenAccept(response -> {
                    if (response.getOutcomes(0) == HeartbeatOutcome.HEARTBEAT_OUTCOME_UNKNOWN) {
                        throw EurekaException.notFound();
                    }
                });
    }

    CompletableFuture<?> cancel(WriteRequest write) {
        return records.fresh(ReadOptions.getDefaultInstance()).thenCompose(revision -> {
            CompletableFuture<Boolean> any = CompletableFuture.completedFuture(false);
            for (EurekaInstance target : applications.withId(write.services.get(), write.id)) {
                DeregisterRequest request =
                        DeregisterRequest.newBuilder().setRef(target.ref()).build();
                any = any.thenCombine(
                        AdapterCalls.call(write.store, DiscoveryGrpc.getDeregisterMethod(), request)
                                .thenApply(DeregisterResponse::getFound),
                        Boolean::logicalOr);
            }
            return any.thenAccept(found -> {
                if (!found) {
                    throw EurekaException.notFound();
                }
            });
        });
    }

    CompletableFuture<?> setOverride(WriteRequest write) {
        return modify(write, target -> {
            EurekaStatus value = EurekaStatus.ofParameter(write.params.get("value", ""));
            return EurekaFields.isEureka(target.instance())
                    ? changeStatus(write, target, status -> status.overridden(value))
                    : update(
                            write,
                            target,
                            UpdateInstanceRequest.newBuilder()
                                    .putMetadata(EurekaFields.PREFIX + EurekaFields.OVERRIDE, value.name())
                                    .setDraining(value != EurekaStatus.UP));
        });
    }

    CompletableFuture<?> removeOverride(WriteRequest write) {
        return modify(write, target -> {
            String text = write.params.get("value");
            EurekaStatus value = text == null ? null : EurekaStatus.ofParameter(text);
            return EurekaFields.isEureka(target.instance())
                    ? changeStatus(write, target, status -> status.overrideRemoved(value))
                    : update(
                            write,
                            target,
                            UpdateInstanceRequest.newBuilder()
                                    .addMetadataRemoved(EurekaFields.PREFIX + EurekaFields.OVERRIDE)
                                    .setDraining(value != null && value != EurekaStatus.UP));
        });
    }

    /** Like every write in Eureka, this renews the lease, even if the status stays the same. */
    private CompletableFuture<?> changeStatus(
            WriteRequest write, EurekaInstance target, UnaryOperator<StatusState> change) {
        Long sent = dirtyTimestamp(write);
        Instance before = registered(target);
        StatusState status = change.apply(StatusState.of(before));
        if (status.equals(StatusState.of(before))) {
            return heartbeat(write, target);
        }
        Instance.Builder next = status.writeTo(before.toBuilder());
        if (sent != null && sent > EurekaFields.number(next, EurekaFields.DIRTY, Long.MIN_VALUE)) {
            EurekaFields.set(next, EurekaFields.DIRTY, sent);
            EurekaFields.set(next, EurekaFields.DIRTY_BY_SERVER, null);
        }
        return write(write, next, EurekaInstance.MODIFIED, List.of(target));
    }

    /** Adds the query parameters to the metadata. Of a repeated name, the first value counts. */
    CompletableFuture<?> addMetadata(WriteRequest write) {
        return modify(write, target -> {
            Map<String, String> entries = new HashMap<>();
            write.params.forEach((name, value) -> entries.putIfAbsent(name, value));
            Instance.Builder next = registered(target).toBuilder();
            EurekaFields.putMetadata(next, entries);
            if (EurekaFields.isEureka(next)) {
                return write(write, next, EurekaInstance.ADDED, List.of(target));
            }
            for (String name : entries.keySet()) {
                if (name.startsWith(EurekaFields.PREFIX) || !next.containsMetadata(name)) {
                    throw EurekaException.badRequest("metadata: \"" + LenientFields.sanitize(name)
                            + "\" cannot be stored in an instance that was not registered through Eureka");
                }
            }
            return update(write, target, UpdateInstanceRequest.newBuilder().putAllMetadata(entries));
        });
    }

    /** Changes an instance of another interface, which keeps its own checks and lease. */
    private static CompletableFuture<?> update(
            WriteRequest write, EurekaInstance target, UpdateInstanceRequest.Builder change) {
        return AdapterCalls.call(
                write.store,
                DiscoveryGrpc.getUpdateInstanceMethod(),
                change.setRef(target.ref()).build());
    }

    /**
     * Writes a registration.
     *
     * @param earlier the registrations of the same id, which this one replaces
     */
    private CompletableFuture<?> write(
            WriteRequest write, Instance.Builder next, String action, List<EurekaInstance> earlier) {
        long now = wallClockMillis.getAsLong();
        EurekaFields.set(next, EurekaFields.ACTION, action);
        EurekaFields.set(next, EurekaFields.UPDATED, now);
        if (StatusState.of(next.build()).current() == EurekaStatus.UP
                && EurekaFields.number(next, EurekaFields.SERVICE_UP, 0) == 0) {
            EurekaFields.set(next, EurekaFields.SERVICE_UP, now);
        }
        InstanceRef ref = Instances.ref(next.build());
        RegisterRequest.Builder request =
                RegisterRequest.newBuilder().setInstance(next).setIfModRevision(expectedRevision(ref, earlier));
        if (action.equals(EurekaInstance.MODIFIED)) {
            // Only an operator's change of the status has this action.
            request.setOverrideDraining(next.getDraining() && EurekaFields.get(next, EurekaFields.OVERRIDE) != null);
        }
        earlier.stream()
                .map(EurekaInstance::ref)
                .filter(other -> !other.equals(ref))
                .limit(MAX_REPLACED)
                .forEach(request::addReplaces);
        return AdapterCalls.call(write.store, DiscoveryGrpc.getRegisterMethod(), request.build());
    }

    /** The revision of the instance that a registration continues: that with the same key, else the newest with the same id. */
    private long expectedRevision(InstanceRef ref, List<EurekaInstance> earlier) {
        for (EurekaInstance target : earlier) {
            if (target.ref().equals(ref)) {
                return target.state().getModRevision();
            }
        }
        ResolvedInstance occupant = applications.stored(ref);
        if (occupant != null && !EurekaFields.isEureka(occupant.registered())) {
            return occupant.state().getModRevision();
        }
        return earlier.isEmpty() ? 0 : earlier.get(0).state().getModRevision();
    }

    /**
     * The stored registration of an instance. If the instance has changed since it was read, the following write fails
     * its revision check.
     */
    private Instance registered(EurekaInstance target) {
        ResolvedInstance stored = applications.stored(target.ref());
        return stored == null ? target.instance() : stored.registered();
    }

    private CompletableFuture<?> modify(WriteRequest write, Function<EurekaInstance, CompletableFuture<?>> change) {
        return retrying(() -> change.apply(found(write)), 1);
    }

    private CompletableFuture<Void> retrying(Supplier<CompletableFuture<?>> change, int attempt) {
        return records.fresh(ReadOptions.getDefaultInstance())
                .thenCompose(revision -> change.get().thenRun(() -> {}))
                .exceptionallyCompose(failure -> attempt < ATTEMPTS && isConflict(failure)
                        ? retrying(change, attempt + 1)
                        : CompletableFuture.failedFuture(failure));
    }

    private static boolean isConflict(Throwable failure) {
        Throwable cause = GrpcErrors.unwrap(failure);
        return !(cause instanceof EurekaException) && GrpcErrors.fromGrpc(cause).code() == ErrorCode.VERSION_CONFLICT;
    }

    private EurekaInstance found(WriteRequest write) {
        EurekaInstance target = applications.find(write.services.get(), write.id);
        if (target == null) {
            throw EurekaException.notFound();
        }
        return target;
    }

    private static @Nullable Long dirtyTimestamp(WriteRequest write) {
        String text = write.params.get(EurekaFields.DIRTY);
        try {
            return text == null ? null : Long.valueOf(text);
        } catch (NumberFormatException e) {
            throw EurekaException.badRequest(EurekaFields.DIRTY + ": \"" + LenientFields.sanitize(String.valueOf(text))
                    + "\" (expected: a number)");
        }
    }
}
