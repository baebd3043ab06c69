package dev.store.server.discovery.failover;

import com.google.protobuf.ByteString;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.ServiceFailover;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.ServiceSummary;
import dev.store.raft.Caller;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.ServiceRecord;
import dev.store.server.discovery.regions.CopyProgress;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.view.FailoverSnapshot;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.discovery.view.ServiceSnapshot;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.Records;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's job that moves the callers of a service to a failover target and back. It writes its choice into the service's record, so
 * all members agree, and the choice lasts through a restart. Callers leave at once, and return only to something that has lasted.
 *
 * <p>Only the timer thread runs it. A service without failover targets costs nothing.
 */
public final class FailoverController {

    public static final Duration INTERVAL = Duration.ofMillis(100);

    private static final Logger LOG = LoggerFactory.getLogger(FailoverController.class);
    private static final Caller JOB = Caller.job("failover");
    private static final long DEFAULT_RETURN_MS = 30_000;
    private static final int MAX_WRITES_IN_FLIGHT = 256;

    private record Key(String namespace, String service) {}

    /** A choice that is better than the current one, and since when it has been. */
    private record Better(String target, long sinceNanos) {}

    private final ServiceView view;
    private final RegionView regions;
    private final CopyProgress progress;
    private final Records records;
    private final Set<Key> writing = ConcurrentHashMap.newKeySet();
    private Map<Key, Better> waiting = Map.of();
    private long term;

    public FailoverController(ServiceView view, RegionView regions, CopyProgress progress, Records records) {
        this.view = view;
        this.regions = regions;
        this.progress = progress;
        this.records = records;
    }

    public void run(long leaderTerm, long nowNanos) {
        Map<Key, Better> before = leaderTerm == term ? waiting : Map.of();
        term = leaderTerm;
        waiting = new HashMap<>();
        Map<ImportId, FailoverChoice.Trust> trust = new HashMap<>();
        for (String namespace : view.namespaces()) {
            for (String name : view.withFailover(namespace)) {
                ServiceSnapshot service = view.service(namespace, name);
                Key key = new Key(namespace, name);
                if (service != null && !writing.contains(key)) {
                    decide(key, service, inputs(namespace, service, trust), before.get(key), nowNanos);
                }
            }
        }
    }

    private void decide(
            Key key, ServiceSnapshot service, FailoverChoice inputs, @Nullable Better known, long nowNanos) {
        ServiceFailover current = service.summary().getFailover();
        String best = inputs.best(current.getTarget());
        ServiceFailover next = ServiceFailover.newBuilder()
                .setTarget(best)
                .setEvacuation(inputs.evacuated())
                .build();
        if (next.equals(current)) {
            return;
        }
        Better better = known != null && known.target.equals(best) ? known : new Better(best, nowNanos);
        long holdMs = service.policy().getFailoverReturnMs();
        long holdNanos = TimeUnit.MILLISECONDS.toNanos(holdMs == 0 ? DEFAULT_RETURN_MS : holdMs);
        boolean urgent = !inputs.isUsable(current.getTarget()) || current.getEvacuation() != inputs.evacuated();
        if ((urgent || nowNanos - better.sinceNanos >= holdNanos) && writing.size() < MAX_WRITES_IN_FLIGHT) {
            write(key, service.summary(), next);
        }
        waiting.put(key, better);
    }

    private FailoverChoice inputs(
            String namespace, ServiceSnapshot service, Map<ImportId, FailoverChoice.Trust> trust) {
        String version = service.policy().getDefaultVersion();
        Predicate<LiveInstance> called =
                live -> version.isEmpty() || live.instance().getVersion().equals(version);
        int needed = Math.max(1, service.policy().getFailoverMinHealthy());
        int healthy = (int) service.instances().stream()
                .filter(live -> !live.critical() && !live.draining() && called.test(live))
                .limit(needed)
                .count();
        // The callers of a protected service also get its failed instances, so a healthy target is better.
        boolean enough = healthy >= needed && !service.isProtected();
        boolean evacuated = regions.isEvacuated();
        List<FailoverChoice.Target> targets = new ArrayList<>();
        if (!enough || evacuated || service.summary().hasFailover()) {
            for (String target : service.policy().getFailoverList()) {
                ServiceSnapshot state = view.stored(namespace, FailoverSnapshot.storedName(service.name(), target));
                if (FailoverSnapshot.usable(service.name(), target, state).anyMatch(called)) {
                    targets.add(new FailoverChoice.Target(
                            target,
                            RegionNames.standby(target) != null
                                    ? FailoverChoice.Trust.GOOD
                                    : trust.computeIfAbsent(new ImportId(namespace, target), this::trust)));
                }
            }
        }
        boolean serving = healthy > 0 || (service.isProtected() && service.hasServing());
        FailoverChoice choice = new FailoverChoice(healthy, enough, serving, false, targets);
        return evacuated ? choice.evacuating(service.summary().getFailover().getTarget()) : choice;
    }

    private FailoverChoice.Trust trust(ImportId id) {
        CopyStatus status = progress.status(id, ImportId.Part.SERVICES);
        if (status.getState() == CopyStatus.State.STATE_CONNECTING) {
            return FailoverChoice.Trust.UNKNOWN;
        }
        return status.getState() == CopyStatus.State.STATE_FRESH && !status.getSourceEvacuated()
                ? FailoverChoice.Trust.GOOD
                : FailoverChoice.Trust.DOUBTFUL;
    }

    /** The condition is on the value, because every removal of an instance gives the record a new revision. */
    private void write(Key key, ServiceSummary present, ServiceFailover next) {
        ByteString record = InstanceKey.serviceRecord(key.service);
        Command command = RecordCommand.by(JOB.in(key.namespace))
                .whenEqual(record, record(present.getPolicy(), present.getFailover()))
                .put(record, record(present.getPolicy(), next))
                .build();
        CompletableFuture<CommandResult> written = records.commitAndAwaitViews(command);
        writing.add(key);
        var _ = written.whenComplete((result, failure) -> {
            writing.remove(key);
            if (failure == null && result.getTxn().getSucceeded()) {
                LOG.info(
                        "moved the callers of a service: namespace={} service={} to={}",
                        key.namespace,
                        key.service,
                        next.getTarget().isEmpty() ? "local instances" : next.getTarget());
            }
        });
    }

    /** The record of a service with a policy. It keeps a choice only if the policy still has that target. */
    public static ServiceRecord record(ServicePolicy policy, ServiceFailover choice) {
        ServiceRecord.Builder record = ServiceRecord.newBuilder().setPolicy(policy);
        return (policy.getFailoverList().contains(choice.getTarget()) ? record.setFailover(choice) : record).build();
    }
}
