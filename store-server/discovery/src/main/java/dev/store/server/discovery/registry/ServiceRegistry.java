package dev.store.server.discovery.registry;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ServiceFailover;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.CheckRecord;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.InstanceRecord;
import dev.store.raft.v1.RenewedLease;
import dev.store.raft.v1.ServiceRecord;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.failover.FailoverController;
import dev.store.server.discovery.request.CheckId;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.request.InstanceRequests;
import dev.store.server.discovery.view.CheckStates;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.discovery.view.ServiceSnapshot;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.kernel.records.OptimisticRetry;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.Records;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Performs the writes of the service registry. Each is one command, with optimistic concurrency where it depends on a
 * read.
 */
public final class ServiceRegistry {
    private static final SecureRandom IDS = new SecureRandom();
    private static final int TRIES = 5;
    /** The error detail that tells a caller that another process has registered its instance. */
    private static final String REPLACED = "replaced";

    private final Replica replica;
    private final Records records;
    private final ServiceView view;
    private final CheckOutputThrottle outputs = new CheckOutputThrottle(System::nanoTime);

    public ServiceRegistry(Replica replica, Records records, ServiceView view) {
        this.replica = replica;
        this.records = records;
        this.view = view;
    }

    /**
     * The result of a health check.
     *
     * @param byOwner whether the instance's owner reported it, rather than a member's probe
     */
    public record CheckResult(String check, HealthStatus status, String output, boolean byOwner) {}

    public ServiceView view() {
        return view;
    }

    public Records records() {
        return records;
    }

    /** Registers an instance, replacing any with the same key, and completes with the revision. */
    public CompletableFuture<Long> register(Caller caller, RegisterRequest request) {
        return register(caller, request, 1);
    }

    /**
     * The first attempt uses this member's possibly stale view, so it never reports a conflict or a no-op by itself.
     */
    private CompletableFuture<Long> register(Caller caller, RegisterRequest request, int number) {
        InstanceKey key = InstanceKey.of(request.getInstance());
        RegisterCommand command = new RegisterCommand(caller, request, view, override(caller, key));
        ServiceSnapshot service = view.service(caller.namespace(), key.service());
        if (command.addsInstance() && service != null && service.instances().size() >= Limits.SERVICE_INSTANCES) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "instances of service " + key.service() + ": "
                            + service.instances().size() + " (expected: at most " + Limits.SERVICE_INSTANCES + ")");
        }
        boolean conflict = request.hasIfModRevision() && request.getIfModRevision() != command.presentRevision();
        if (number == 1 && (conflict || command.changesNothing() || request.getReplacesCount() > 0)) {
            return registerAgain(caller, request, number);
        }
        if (conflict) {
            throw new StoreException(
                    ErrorCode.VERSION_CONFLICT,
                    "if_mod_revision: " + request.getIfModRevision() + " (expected: the current revision of instance "
                            + key + "; read it again)");
        }
        CompletableFuture<Set<Long>> renewed =
                command.isConditional() ? renew(caller, command.leases()) : CompletableFuture.completedFuture(Set.of());
        return renewed.thenCompose(alive -> {
            if (command.changesNothing()
                    && (command.heartbeatLease() == 0 || alive.contains(command.heartbeatLease()))) {
                return CompletableFuture.completedFuture(records.reached());
            }
            return records.commitAndAwaitViews(command.build())
                    .thenCompose(result -> result.getTxn().getSucceeded()
                            ? CompletableFuture.completedFuture(result.getRevision())
                            : registerAgain(caller, request, number));
        });
    }

    private CompletableFuture<Long> registerAgain(Caller caller, RegisterRequest request, int number) {
        if (number >= TRIES) {
            throw contended(InstanceKey.of(request.getInstance()));
        }
        return records.fresh(ReadOptions.getDefaultInstance())
                .thenCompose(revision -> register(caller, request, number + 1));
    }

    /** Renews leases at the leader, and completes with those that were still alive. */
    private CompletableFuture<Set<Long>> renew(Caller caller, List<Long> leases) {
        if (leases.isEmpty()) {
            return CompletableFuture.completedFuture(Set.of());
        }
        return replica.keepAlive(caller.namespace(), leases)
                .thenApply(reply -> reply.getLeasesList().stream()
                        .filter(lease -> lease.getTtlMs() > 0)
                        .map(RenewedLease::getLeaseId)
                        .collect(Collectors.toSet()));
    }

    private OverrideEdit override(Caller caller, InstanceKey key) {
        return new OverrideEdit(caller, key, view.overrides());
    }

    /**
     * Removes an instance.
     *
     * @param registration removes the instance only if it belongs to this registration; empty matches any
     */
    public CompletableFuture<CommandResult> deregister(Caller caller, InstanceKey key, String registration) {
        return registration.isEmpty() ? deregisterAny(caller, key, 1) : deregister(caller, key, registration, 1);
    }

    /** The command fails if the instance is missing, and also if the view has not seen an operator's latest settings. */
    private CompletableFuture<CommandResult> deregisterAny(Caller caller, InstanceKey key, int number) {
        LiveInstance live = view.find(caller.namespace(), key);
        RecordCommand command = removal(caller, key, live).whenPresent(key.instanceRecord());
        boolean last = number >= (live == null ? 2 : TRIES);
        if (last) {
            command.lastAttempt();
        }
        return records.commitAndAwaitViews(command.build())
                .thenCompose(result -> result.getTxn().getSucceeded() || last
                        ? CompletableFuture.completedFuture(result)
                        : records.fresh(ReadOptions.getDefaultInstance())
                                .thenCompose(fresh -> deregisterAny(caller, key, number + 1)));
    }

    private CompletableFuture<CommandResult> deregister(
            Caller caller, InstanceKey key, String registration, int number) {
        LiveInstance live = view.find(caller.namespace(), key);
        long revision = live == null ? 0 : live.modRevision();
        boolean own = live != null && live.belongsTo(registration);
        RecordCommand command = removal(caller, key, live).whenModifiedAt(key.instanceRecord(), revision);
        if (!own) {
            // Propose a command that cannot succeed, to get the result of an earlier attempt of the same operation.
            command.whenPresent(key.instanceRecord()).whenMissing(key.instanceRecord());
        }
        boolean last = number >= (own ? TRIES : 2);
        if (last) {
            // A registration that is still in flight must not take effect after the not-found response.
            command.lastAttempt();
        }
        return records.commitAndAwaitViews(command.build())
                .thenCompose(result -> result.getTxn().getSucceeded() || last
                        ? CompletableFuture.completedFuture(result)
                        : records.fresh(ReadOptions.getDefaultInstance())
                                .thenCompose(fresh -> deregister(caller, key, registration, number + 1)));
    }

    /** Deletes an instance, and touches the service record so that it has the revision of the removal. */
    RecordCommand removal(Caller caller, InstanceKey key, @Nullable LiveInstance live) {
        RecordCommand command = RecordCommand.by(caller);
        if (live != null) {
            live.leases().forEach(command::revoke);
        }
        return override(caller, key).remove(deleteRecords(command, key).touch(key.serviceRecord()));
    }

    static RecordCommand deleteRecords(RecordCommand command, InstanceKey key) {
        return command.delete(key.instanceRecord())
                .delete(key.heartbeatRecord())
                .deleteAll(key.checkRecords());
    }

    /** The result of an update; see {@code UpdateInstanceResponse}. */
    public record Updated(long revision, boolean stillDraining) {}

    public CompletableFuture<Updated> update(Caller caller, InstanceKey key, UpdateInstanceRequest change) {
        boolean byOperator = change.getRef().getRegistration().isEmpty();
        if (change.getResetWeight() && (change.hasWeight() || !byOperator)) {
            throw InstanceRequests.invalid("reset_weight", "true", "neither weight nor ref.registration with it");
        }

        AtomicBoolean stillDraining = new AtomicBoolean();
        return attempt(caller, key, live -> {
                    requireRegistration(live, change.getRef().getRegistration());
                    InstanceUpdate update = planUpdate(caller, live, change);
                    stillDraining.set(update.stillDraining());
                    return Optional.of(update.command().build());
                })
                .thenApply(result -> new Updated(result.orElseThrow().getRevision(), stillDraining.get()));
    }

    /** The command of an update, and the record that it writes. */
    record InstanceUpdate(RecordCommand command, InstanceRecord written, boolean stillDraining) {}

    InstanceUpdate planUpdate(Caller caller, LiveInstance live, UpdateInstanceRequest change) {
        if (change.hasWeight() && change.getWeight() == 0) {
            // A weight of 0 would select the default of 100, the opposite of what the caller intends.
            throw InstanceRequests.invalid(
                    "weight", "0", "1 to " + Limits.INSTANCE_WEIGHT + "; drain keeps callers away");
        }
        Instance changed = changed(live.instance(), change);
        InstanceRequests.instance(changed);
        OverrideEdit override = override(caller, live.key());
        RecordCommand command =
                RecordCommand.by(caller).whenModifiedAt(live.key().instanceRecord(), live.modRevision());
        Instance own = override.update(change, live, changed);
        return new InstanceUpdate(
                override.put(command, own, live.registration()),
                override.record(own, live.registration()),
                own.getDraining() && !changed.getDraining());
    }

    private static Instance changed(Instance present, UpdateInstanceRequest change) {
        Instance.Builder changed = present.toBuilder();
        if (change.hasDraining()) {
            changed.setDraining(change.getDraining());
            if (!change.getDraining()) {
                changed.removeMetadata(Instances.DRAIN_REASON);
            }
        }
        if (change.hasWeight()) {
            changed.setWeight(change.getWeight());
        }
        if (change.hasVersion()) {
            changed.setVersion(change.getVersion());
        }
        change.getMetadataRemovedList().forEach(changed::removeMetadata);
        changed.putAllMetadata(change.getMetadataMap());
        change.getAdapterFieldsRemovedList().forEach(changed::removeAdapterFields);
        changed.putAllAdapterFields(change.getAdapterFieldsMap());
        if (change.getSetTags()) {
            changed.clearTags().addAllTags(change.getTagsList());
        }
        return changed.build();
    }

    /**
     * Writes a check result if it is new. A status change is written at once; output changes are throttled.
     *
     * @param registration the registration that the instance must belong to; empty matches any
     * @return the result of the command; empty if nothing had to be written
     */
    public CompletableFuture<Optional<CommandResult>> report(
            Caller caller, InstanceKey key, String registration, CheckResult result) {
        LiveInstance known = view.find(caller.namespace(), key);
        long lease = known == null || !known.belongsTo(registration) ? 0 : known.checkLease(result.check());
        return renew(caller, lease == 0 ? List.of() : List.of(lease))
                .thenCompose(renewed -> attempt(caller, key, live -> {
                    requireRegistration(live, registration);
                    return command(caller, live, result, renewed.contains(live.checkLease(result.check())));
                }));
    }

    private static void requireRegistration(LiveInstance live, String registration) {
        if (!live.belongsTo(registration)) {
            throw new StoreException(
                    ErrorCode.INSTANCE_NOT_FOUND,
                    "instance " + live.key()
                            + " has since been registered by another process (expected: the caller's own registration)",
                    Map.of(REPLACED, "true"),
                    null);
        }
    }

    /** @param renewed whether the lease of the check is known to be alive; if not, a check with a TTL gets a new one */
    private Optional<Command> command(Caller caller, LiveInstance live, CheckResult result, boolean renewed) {
        String check = result.check();
        if (result.byOwner()) {
            CheckStates.reported(live, check);
        }
        CheckState known = CheckStates.find(live, check);
        String output = CheckStates.truncate(result.output());
        long written = live.checkRevision(check);
        long ttlMs = CheckStates.ttlMs(live.instance(), check);
        boolean same = written > 0 && known.getStatus() == result.status() && (ttlMs == 0 || renewed);
        CheckId id = new CheckId(caller.namespace(), live.key(), check);
        outputs.discard(id);
        if (same && known.getOutput().equals(output)) {
            return Optional.empty();
        }
        if (same && !outputs.mayWrite(id)) {
            if (result.byOwner()) {
                // A probe will run again, but an owner may report this output only once.
                outputs.defer(id, () -> reportLate(caller.with(null), id, result, written));
            }
            return Optional.empty();
        }
        CheckRecord value = CheckStates.next(known, result.status(), output);
        ByteString record = live.key().checkRecord(check);
        RecordCommand command = RecordCommand.by(caller)
                // A result for the previous instance must not be applied to its replacement.
                .whenModifiedAt(live.key().instanceRecord(), live.modRevision())
                .whenModifiedAt(record, written);
        if (ttlMs == 0) {
            command.put(record, value);
        } else if (renewed) {
            command.putKeepingLease(record, value);
        } else {
            long lease = newLease();
            command.grant(lease, ttlMs).put(record, value, lease);
            if (live.checkLease(check) != 0) {
                command.revoke(live.checkLease(check));
            }
        }
        return Optional.of(command.build());
    }

    /** Writes throttled outputs that are now due. Called about once a second. */
    public void writeLateOutputs() {
        outputs.due().forEach(Runnable::run);
    }

    private void reportLate(Caller caller, CheckId id, CheckResult result, long written) {
        // Skip the write if the check has a newer result, perhaps through another member.
        var _ = attempt(
                caller,
                id.instance(),
                live -> live.checkRevision(id.check()) == written
                        ? command(caller, live, result, true)
                        : Optional.empty());
    }

    public CompletableFuture<CommandResult> setPolicy(Caller caller, String service, @Nullable ServicePolicy policy) {
        // Callers stay where they are. If this view is behind, the leader corrects the choice.
        ServiceSnapshot present = view.service(caller.namespace(), service);
        ServiceRecord value = policy == null
                ? ServiceRecord.getDefaultInstance()
                : FailoverController.record(
                        policy,
                        present == null
                                ? ServiceFailover.getDefaultInstance()
                                : present.summary().getFailover());
        return records.commitAndAwaitViews(RecordCommand.by(caller)
                .put(InstanceKey.serviceRecord(service), value)
                .build());
    }

    public CompletableFuture<CommandResult> deleteService(Caller caller, String service) {
        return records.fresh(ReadOptions.getDefaultInstance())
                .thenCompose(revision -> {
                    ServiceDeletion.requireNoFailover(view.service(caller.namespace(), service));
                    return records.commitAndAwaitViews(
                            ServiceDeletion.command(caller, service, revision).build());
                })
                .thenCompose(result -> {
                    if (!result.getTxn().getSucceeded()) {
                        throw ServiceDeletion.conflict(service);
                    }
                    return deleteOverrides(caller.namespace(), service).thenApply(done -> result);
                });
    }

    /** A job deletes them, because the caller needs only {@code manage} on the service, and these records need {@code write}. */
    CompletableFuture<?> deleteOverrides(String namespace, String service) {
        boolean any = view.overrides().all().keySet().stream()
                .anyMatch(key -> key.namespace().equals(namespace)
                        && key.instance().service().equals(service));
        return !any
                ? CompletableFuture.completedFuture(false)
                : records.commitAndAwaitViews(
                        RecordCommand.by(Caller.job("instances").in(namespace))
                                .whenNoneStartsWith(InstanceKey.instanceRecords(service))
                                .deleteAll(RecordKey.of(RecordKind.OVERRIDE, service))
                                .build());
    }

    /**
     * Reads an instance and commits a command built from it, retrying on conflict (optimistic concurrency). The first
     * attempt uses the local view; later ones wait for a linearizable read.
     *
     * @return the result of the command; empty if none was needed
     */
    private CompletableFuture<Optional<CommandResult>> attempt(
            Caller caller, InstanceKey key, Function<LiveInstance, Optional<Command>> build) {
        return OptimisticRetry.run(
                TRIES,
                number -> number == 1
                        ? attemptOnce(caller, key, build, false)
                        : records.fresh(ReadOptions.getDefaultInstance())
                                .thenCompose(revision -> attemptOnce(caller, key, build, true)),
                () -> contended(key));
    }

    /** Completes with empty after a conflict, and after an error that a stale view may have caused. */
    private CompletableFuture<Optional<Optional<CommandResult>>> attemptOnce(
            Caller caller, InstanceKey key, Function<LiveInstance, Optional<Command>> build, boolean fresh) {
        Optional<Command> command;
        try {
            LiveInstance live = view.find(caller.namespace(), key);
            if (live == null) {
                throw instanceNotFound(key);
            }
            command = build.apply(live);
        } catch (StoreException e) {
            return fresh ? CompletableFuture.failedFuture(e) : CompletableFuture.completedFuture(Optional.empty());
        }
        if (command.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.of(Optional.empty()));
        }
        return records.commitAndAwaitViews(command.get())
                .thenApply(
                        result -> result.getTxn().getSucceeded() ? Optional.of(Optional.of(result)) : Optional.empty());
    }

    private static StoreException contended(InstanceKey key) {
        return new StoreException(
                ErrorCode.OVERLOADED,
                "instance " + key + " changed " + TRIES
                        + " times during this update (expected: fewer concurrent writers; try again)");
    }

    static StoreException instanceNotFound(InstanceKey key) {
        return new StoreException(
                ErrorCode.INSTANCE_NOT_FOUND,
                "instance: service \"" + key.service() + "\", node \"" + key.node() + "\", id \"" + key.id()
                        + "\" (expected: a registered instance)");
    }

    static long newLease() {
        // Always positive. With 62 random bits, collisions are negligible.
        return (IDS.nextLong() >>> 2) + 1;
    }
}
