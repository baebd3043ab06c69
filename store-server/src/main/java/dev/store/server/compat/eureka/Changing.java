package dev.store.server.compat.eureka;

import com.fasterxml.jackson.databind.JsonNode;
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
import dev.store.server.core.http.Calls;
import dev.store.server.core.records.Instances;
import dev.store.server.core.records.KnownInstance;
import dev.store.server.core.records.KnownService;
import dev.store.server.core.records.Records;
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

/**
 * Eureka's write operations, translated into calls of the discovery service. Most depend on the stored instance, so
 * they use optimistic concurrency: they read the cluster's current state, write only if the instance has not changed
 * since, and otherwise retry.
 */
final class Changing {
    private static final int ATTEMPTS = 8;
    private static final int MAX_REPLACED = 8;

    private final Applications applications;
    private final Records records;
    private final LongSupplier wallClockMillis;

    Changing(Applications applications, Records records, LongSupplier wallClockMillis) {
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
    record Asked(
            Channel store,
            String application,
            String id,
            QueryParams params,
            boolean replicated,
            Supplier<List<KnownService>> services) {}

    CompletableFuture<?> register(Asked asked, JsonNode form) {
        Instance instance = Registration.of(form, asked.application);
        return retrying(
                () -> {
                    List<KnownService> own = asked.services.get().stream()
                            .filter(service -> service.name().equals(instance.getService()))
                            .toList();
                    List<Shown> earlier = Applications.withId(own, instance.getId());
                    Instance.Builder next =
                            merged(instance, earlier.isEmpty() ? null : registered(earlier.get(0)), asked.replicated);
                    return write(asked, next, Shown.ADDED, earlier);
                },
                1);
    }

    private Instance.Builder merged(Instance form, @Nullable Instance before, boolean replicated) {
        Instance.Builder next = form.toBuilder();
        Fields.set(next, Fields.SERVICE_UP, 0);
        if (Fields.get(form, Fields.DIRTY) == null) {
            // The clocks of members differ, and that must not make a later registration look older.
            boolean byServer = before != null && Fields.get(before, Fields.DIRTY_BY_SERVER) != null;
            long earliest = before != null && byServer ? Fields.number(before, Fields.DIRTY, 0) : 0;
            Fields.set(next, Fields.DIRTY, Math.max(earliest, wallClockMillis.getAsLong()));
            Fields.set(next, Fields.DIRTY_BY_SERVER, "true");
        }
        if (before == null) {
            return next;
        }
        if (Fields.number(before, Fields.DIRTY, Long.MIN_VALUE) > Fields.number(next, Fields.DIRTY, 0)) {
            // A delayed registration only renews the lease.
            return before.toBuilder();
        }
        // Eureka has no weights and tags, so an operator has set these through another interface.
        next.setWeight(before.getWeight()).addAllTags(before.getTagsList());
        if (next.getVersion().isEmpty() && !before.containsMetadata("version")) {
            next.setVersion(before.getVersion());
        }
        Fields.set(next, Fields.SERVICE_UP, Fields.get(before, Fields.SERVICE_UP));
        return StatusState.of(before)
                .registeredAgain(StatusState.of(form), replicated)
                .writeTo(next);
    }

    /**
     * Renews a lease. Status 404 asks the client to register again.
     *
     * @return the stored instance if a replicating server sent an older timestamp, and therefore needs the newer state
     */
    CompletableFuture<Optional<Shown>> renew(Asked asked) {
        Long sent = dirtyTimestamp(asked);
        Shown known = Applications.find(asked.services.get(), asked.id);
        if (known != null && !mustRegister(known, sent)) {
            return renew(asked, known, sent);
        }
        // This member may not have applied the last registration yet.
        return records.fresh(ReadOptions.getDefaultInstance())
                .thenCompose(revision -> renew(asked, found(asked), sent));
    }

    private static CompletableFuture<Optional<Shown>> renew(Asked asked, Shown shown, @Nullable Long sent) {
        if (isUnknown(shown)) {
            throw EurekaException.notFound();
        }
        return heartbeat(asked, shown).thenApply(done -> {
            if (mustRegister(shown, sent)) {
                throw EurekaException.notFound();
            }
            boolean older = sent != null && sent < Fields.number(shown.instance(), Fields.DIRTY, Long.MIN_VALUE);
            return older && asked.replicated ? Optional.of(shown) : Optional.empty();
        });
    }

    private static boolean mustRegister(Shown shown, @Nullable Long sent) {
        return isUnknown(shown)
                || (sent != null && sent > Fields.number(shown.instance(), Fields.DIRTY, Long.MAX_VALUE));
    }

    private static boolean isUnknown(Shown shown) {
        return StatusState.of(shown.instance()).current() == Status.UNKNOWN;
    }

    private static CompletableFuture<?> heartbeat(Asked asked, Shown shown) {
        HeartbeatRequest request =
                HeartbeatRequest.newBuilder().addRefs(shown.ref()).build();
        return Calls.call(asked.store, DiscoveryGrpc.getHeartbeatMethod(), request)
                .thenAccept(response -> {
                    if (response.getOutcomes(0) == HeartbeatOutcome.HEARTBEAT_OUTCOME_UNKNOWN) {
                        throw EurekaException.notFound();
                    }
                });
    }

    CompletableFuture<?> cancel(Asked asked) {
        return records.fresh(ReadOptions.getDefaultInstance()).thenCompose(revision -> {
            CompletableFuture<Boolean> any = CompletableFuture.completedFuture(false);
            for (Shown shown : Applications.withId(asked.services.get(), asked.id)) {
                DeregisterRequest request =
                        DeregisterRequest.newBuilder().setRef(shown.ref()).build();
                any = any.thenCombine(
                        Calls.call(asked.store, DiscoveryGrpc.getDeregisterMethod(), request)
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

    CompletableFuture<?> setOverride(Asked asked) {
        return modify(asked, shown -> {
            Status value = Status.ofParameter(asked.params.get("value", ""));
            return Fields.isEureka(shown.instance())
                    ? changeStatus(asked, shown, status -> status.overridden(value))
                    : update(
                            asked,
                            shown,
                            UpdateInstanceRequest.newBuilder()
                                    .putMetadata(Fields.PREFIX + Fields.OVERRIDE, value.name())
                                    .setDraining(value != Status.UP));
        });
    }

    CompletableFuture<?> removeOverride(Asked asked) {
        return modify(asked, shown -> {
            String text = asked.params.get("value");
            Status value = text == null ? null : Status.ofParameter(text);
            return Fields.isEureka(shown.instance())
                    ? changeStatus(asked, shown, status -> status.overrideRemoved(value))
                    : update(
                            asked,
                            shown,
                            UpdateInstanceRequest.newBuilder()
                                    .addMetadataRemoved(Fields.PREFIX + Fields.OVERRIDE)
                                    .setDraining(value != null && value != Status.UP));
        });
    }

    /** Like every write in Eureka, this renews the lease, even if the status stays the same. */
    private CompletableFuture<?> changeStatus(Asked asked, Shown shown, UnaryOperator<StatusState> change) {
        Long sent = dirtyTimestamp(asked);
        Instance before = registered(shown);
        StatusState status = change.apply(StatusState.of(before));
        if (status.equals(StatusState.of(before))) {
            return heartbeat(asked, shown);
        }
        Instance.Builder next = status.writeTo(before.toBuilder());
        if (sent != null && sent > Fields.number(next, Fields.DIRTY, Long.MIN_VALUE)) {
            Fields.set(next, Fields.DIRTY, sent);
            Fields.set(next, Fields.DIRTY_BY_SERVER, null);
        }
        return write(asked, next, Shown.MODIFIED, List.of(shown));
    }

    /** Adds the query parameters to the metadata. Of a repeated name, the first value counts. */
    CompletableFuture<?> addMetadata(Asked asked) {
        return modify(asked, shown -> {
            Map<String, String> entries = new HashMap<>();
            asked.params.forEach((name, value) -> entries.putIfAbsent(name, value));
            Instance.Builder next = registered(shown).toBuilder();
            Fields.putMetadata(next, entries);
            if (Fields.isEureka(next)) {
                return write(asked, next, Shown.ADDED, List.of(shown));
            }
            for (String name : entries.keySet()) {
                if (name.startsWith(Fields.PREFIX) || !next.containsMetadata(name)) {
                    throw EurekaException.badRequest("metadata: \"" + Text.shown(name)
                            + "\" cannot be stored in an instance that was not registered through Eureka");
                }
            }
            return update(asked, shown, UpdateInstanceRequest.newBuilder().putAllMetadata(entries));
        });
    }

    /** Changes an instance of another interface, which keeps its own checks and lease. */
    private static CompletableFuture<?> update(Asked asked, Shown shown, UpdateInstanceRequest.Builder change) {
        return Calls.call(
                asked.store,
                DiscoveryGrpc.getUpdateInstanceMethod(),
                change.setRef(shown.ref()).build());
    }

    /**
     * Writes a registration.
     *
     * @param earlier the registrations of the same id, which this one replaces
     */
    private CompletableFuture<?> write(Asked asked, Instance.Builder next, String action, List<Shown> earlier) {
        long now = wallClockMillis.getAsLong();
        Fields.set(next, Fields.ACTION, action);
        Fields.set(next, Fields.UPDATED, now);
        if (StatusState.of(next.build()).current() == Status.UP && Fields.number(next, Fields.SERVICE_UP, 0) == 0) {
            Fields.set(next, Fields.SERVICE_UP, now);
        }
        InstanceRef ref = Instances.ref(next.build());
        RegisterRequest.Builder request =
                RegisterRequest.newBuilder().setInstance(next).setIfModRevision(expectedRevision(ref, earlier));
        earlier.stream()
                .map(Shown::ref)
                .filter(other -> !other.equals(ref))
                .limit(MAX_REPLACED)
                .forEach(request::addReplaces);
        return Calls.call(asked.store, DiscoveryGrpc.getRegisterMethod(), request.build());
    }

    /** The revision of the instance that a registration continues: that with the same key, else the newest with the same id. */
    private long expectedRevision(InstanceRef ref, List<Shown> earlier) {
        for (Shown shown : earlier) {
            if (shown.ref().equals(ref)) {
                return shown.state().getModRevision();
            }
        }
        KnownInstance occupant = applications.stored(ref);
        if (occupant != null && !Fields.isEureka(occupant.registered())) {
            return occupant.state().getModRevision();
        }
        return earlier.isEmpty() ? 0 : earlier.get(0).state().getModRevision();
    }

    /** If the instance has changed since it was read, the write that follows fails on its revision. */
    private Instance registered(Shown shown) {
        KnownInstance stored = applications.stored(shown.ref());
        return stored == null ? shown.instance() : stored.registered();
    }

    private CompletableFuture<?> modify(Asked asked, Function<Shown, CompletableFuture<?>> change) {
        return retrying(() -> change.apply(found(asked)), 1);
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

    private static Shown found(Asked asked) {
        Shown shown = Applications.find(asked.services.get(), asked.id);
        if (shown == null) {
            throw EurekaException.notFound();
        }
        return shown;
    }

    private static @Nullable Long dirtyTimestamp(Asked asked) {
        String text = asked.params.get(Fields.DIRTY);
        try {
            return text == null ? null : Long.valueOf(text);
        } catch (NumberFormatException e) {
            throw EurekaException.badRequest(
                    Fields.DIRTY + ": \"" + Text.shown(String.valueOf(text)) + "\" (expected: a number)");
        }
    }
}
