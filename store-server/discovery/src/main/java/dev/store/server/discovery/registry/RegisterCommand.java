package dev.store.server.discovery.registry;

import dev.store.api.v1.Check;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.RegisterRequest;
import dev.store.raft.Caller;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.HeartbeatRecord;
import dev.store.raft.v1.ServiceRecord;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.view.CheckStates;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.kernel.records.RecordCommand;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the Raft command for one attempt to register a service instance, from this member's in-memory view of the
 * registry.
 *
 * <p>A plain registration overwrites any existing instance, except for an operator's settings. Any other registration
 * depends on what the view shows, so its command is {@linkplain #isConditional conditional} on the revisions that were
 * read.
 */
final class RegisterCommand {
    private final Caller caller;
    private final RegisterRequest request;
    private final Instance instance;
    private final InstanceKey key;
    private final OverrideEdit override;

    /** The registered instance with the same key, if any. */
    private final @Nullable LiveInstance same;

    private final List<LiveInstance> replaced;

    /** The instance that this registration continues. */
    private final @Nullable LiveInstance present;

    RegisterCommand(Caller caller, RegisterRequest request, ServiceView view, OverrideEdit override) {
        this.caller = caller;
        this.request = request;
        this.instance = request.getInstance();
        this.key = InstanceKey.of(instance);
        this.same = view.find(caller.namespace(), key);
        this.replaced = request.getReplacesList().stream()
                .map(InstanceKey::of)
                .distinct()
                .filter(other -> !other.equals(key))
                .flatMap(other -> Stream.ofNullable(view.find(caller.namespace(), other)))
                .toList();
        this.present = same != null || replaced.isEmpty() ? same : replaced.get(0);
        this.override = override;
        if (same == null && present != null) {
            override.moveFrom(present.key());
        }
        if (request.hasOverrideDraining()) {
            override.drain(request.getOverrideDraining(), instance);
        }
        override.ownWeight(instance.getWeight());
        if (!request.getUpdate()) {
            // An update may only be repeating the operator's drain.
            override.ownDraining(
                    instance.getDraining() && !request.getRegistration().isEmpty());
        }
    }

    boolean isConditional() {
        return request.getUpdate()
                || request.hasIfModRevision()
                || request.getReplacesCount() > 0
                || request.getResultsCount() > 0
                || instance.getChecksList().stream()
                        .anyMatch(check -> check.getReported().getTtlMs() > 0);
    }

    /** Whether the service gets one more instance. */
    boolean addsInstance() {
        return same == null
                && replaced.stream().noneMatch(other -> other.key().service().equals(key.service()));
    }

    /** The revision at which the current instance was last written; 0 if there is none. */
    long presentRevision() {
        return present == null ? 0 : present.modRevision();
    }

    /** The lease of the current instance's heartbeat; 0 if it has none. */
    long heartbeatLease() {
        return same == null ? 0 : same.leaseId();
    }

    /** Whether the request is an update that changes nothing. */
    boolean changesNothing() {
        LiveInstance live = same;
        return request.getUpdate()
                && live != null
                && replaced.isEmpty()
                && !override.isChanged()
                && live.instance().equals(override.merged(instance))
                && live.registration().equals(request.getRegistration())
                && (!live.ephemeral() || live.leaseId() != 0)
                && request.getResultsList().stream()
                        .allMatch(result -> isResult(CheckStates.find(live, result.getName()), result));
    }

    private static boolean isResult(CheckState known, CheckState wanted) {
        return known.getModRevision() > 0
                && known.getStatus() == wanted.getStatus()
                && known.getOutput().equals(CheckStates.truncate(wanted.getOutput()));
    }

    /** The leases of the current instance. A registration renews those that it does not replace. */
    List<Long> leases() {
        return same == null ? List.of() : same.leases();
    }

    Command build() {
        RecordCommand command = RecordCommand.by(caller);
        if (isConditional()) {
            command.whenModifiedAt(key.instanceRecord(), same == null ? 0 : same.modRevision());
        }
        for (LiveInstance other : replaced) {
            command.whenModifiedAt(other.key().instanceRecord(), other.modRevision());
            other.leases().forEach(command::revoke);
            ServiceRegistry.deleteRecords(command, other.key());
        }
        replaced.stream().map(other -> other.key().serviceRecord()).distinct().forEach(command::touch);
        if (instance.getTtlMs() > 0) {
            long lease = ServiceRegistry.newLease();
            command.grant(lease, instance.getTtlMs())
                    .put(key.heartbeatRecord(), HeartbeatRecord.getDefaultInstance(), lease);
        } else {
            command.delete(key.heartbeatRecord());
        }
        command.delete(key.checkRecord(InstanceKey.HEARTBEAT));
        override.put(command, instance, request.getRegistration());
        if (replaced.stream().noneMatch(other -> other.key().service().equals(key.service()))) {
            command.putIfMissing(key.serviceRecord(), ServiceRecord.getDefaultInstance());
        }
        if (heartbeatLease() != 0) {
            command.revoke(heartbeatLease());
        }
        writeChecks(command);
        return command.build();
    }

    private void writeChecks(RecordCommand command) {
        Map<String, CheckState> kept = keptResults();
        Set<String> settled = new HashSet<>();
        for (Check check : instance.getChecksList()) {
            CheckState known = kept.get(check.getName());
            boolean hasResult = known != null && known.getModRevision() > 0;
            if (writeCheck(command, check, hasResult ? known : null) || known != null) {
                settled.add(check.getName());
            }
        }
        if (same != null) {
            for (Check check : same.instance().getChecksList()) {
                if (!settled.contains(check.getName())) {
                    command.delete(key.checkRecord(check.getName()));
                    revokeLease(command, check);
                }
            }
        }
    }

    /** The results of the current instance that stay valid, by check name. */
    private Map<String, CheckState> keptResults() {
        Map<String, CheckState> kept = new HashMap<>();
        if (present != null) {
            present.checks().forEach(state -> kept.put(state.getName(), state));
            if (!request.getUpdate()) {
                StaleCheckResults.find(present, instance, request.getRegistration())
                        .forEach(kept::remove);
            }
        }
        return kept;
    }

    /** Writes the record of a check, unless the stored state is already correct. Returns whether it wrote. */
    private boolean writeCheck(RecordCommand command, Check check, @Nullable CheckState known) {
        String name = check.getName();
        long ttlMs = check.getReported().getTtlMs();
        long ttlBeforeMs = present == null ? 0 : CheckStates.ttlMs(present.instance(), name);
        CheckState wanted = request.getResultsList().stream()
                .filter(result -> result.getName().equals(name) && (known == null || !isResult(known, result)))
                .reduce((earlier, later) -> later)
                .orElse(null);
        if (wanted == null && (known == null ? ttlMs == 0 : same != null && ttlMs == ttlBeforeMs)) {
            return false;
        }
        CheckState result = wanted != null ? wanted : known != null ? known : initial(check);
        long lease = 0;
        if (present != null && known != null) {
            command.whenModifiedAt(present.key().checkRecord(name), present.checkRevision(name));
        }
        boolean staysExpired =
                wanted == null && known != null && present != null && ttlBeforeMs > 0 && present.checkLease(name) == 0;
        if (ttlMs > 0 && !staysExpired) {
            lease = ServiceRegistry.newLease();
            command.grant(lease, ttlMs);
        }
        command.put(key.checkRecord(name), CheckStates.next(known, result.getStatus(), result.getOutput()), lease);
        revokeLease(command, check);
        return true;
    }

    private static CheckState initial(Check check) {
        boolean given = check.getInitial() != HealthStatus.HEALTH_STATUS_UNSPECIFIED;
        return CheckState.newBuilder()
                .setStatus(given ? check.getInitial() : HealthStatus.HEALTH_STATUS_CRITICAL)
                .build();
    }

    private void revokeLease(RecordCommand command, Check check) {
        if (same != null && same.checkLease(check.getName()) != 0) {
            command.revoke(same.checkLease(check.getName()));
        }
    }
}
