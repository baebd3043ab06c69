package dev.store.server.discovery.registry;

import dev.store.api.v1.Check;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.MemberRole;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.v1.CheckRecord;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.view.CheckStates;
import dev.store.server.discovery.view.CrashLoop;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.discovery.view.PanicThreshold;
import dev.store.server.discovery.view.RemovalTimer;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A leader-only job that records when heartbeats expired, and removes instances that have been critical for too long.
 * Its monotonic clock restarts with each term, so a removal may be late but never early. Each removal is conditional on
 * the revisions that were read, so an instance that has recovered stays.
 */
public final class InstanceReaper {
    /** The default time between the expiry of an ephemeral instance's heartbeat and its removal. */
    static final long DEFAULT_AFTER_MS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(InstanceReaper.class);
    private static final Caller JOB = Caller.job("instances");
    private static final int EXPIRIES_PER_COMMAND = 50;
    private static final int MAX_IN_FLIGHT = 1_000;

    /**
     * One uninterrupted period in which an instance, or one of its checks, was critical.
     *
     * @param check empty for the instance as a whole
     * @param start distinguishes this period from earlier ones: a revision for the instance, a time for a check
     */
    private record Outage(
            String namespace,
            InstanceKey key,
            String check,
            long start,
            long instanceRevision,
            boolean heartbeatExpired) {}

    /** An instance whose expiry has no record yet, and whether it belongs to a crash loop. */
    private record Expiry(LiveInstance live, boolean crashed) {}

    private final Replica replica;
    private final ServiceRegistry registry;
    private final Records records;
    private final ServiceView view;
    private final long maxExtensionMs;
    private final LongSupplier nanoClock;
    private final RemovalBudget budget = new RemovalBudget();
    private final Set<Object> inFlight = ConcurrentHashMap.newKeySet();
    private Map<Outage, RemovalTimer> timers = new HashMap<>();
    private long term;

    public InstanceReaper(Replica replica, ServiceRegistry registry, Duration maxExtension, LongSupplier nanoClock) {
        this.maxExtensionMs = maxExtension.toMillis();
        this.replica = replica;
        this.registry = registry;
        this.records = registry.records();
        this.view = registry.view();
        this.nanoClock = nanoClock;
    }

    /** Scans all services once. One thread calls it periodically. */
    public void run() {
        var info = replica.info();
        if (info.role() != MemberRole.MEMBER_ROLE_LEADER || !info.ready()) {
            timers.clear();
            budget.clear();
            return;
        }
        if (info.term() != term) {
            term = info.term();
            timers.clear();
            budget.clear();
        }
        long now = nanoClock.getAsLong();
        Map<Outage, RemovalTimer> still = new HashMap<>();
        for (String namespace : view.namespaces()) {
            List<Expiry> unrecorded = new ArrayList<>();
            for (ServiceSnapshot service : view.servicesAndNodes(namespace)) {
                if (service.summary().getCritical() > 0) {
                    scan(namespace, service, now, still, unrecorded);
                }
            }
            recordExpiries(namespace, unrecorded);
        }
        timers = still;
        budget.dropFull(now);
    }

    private void scan(
            String namespace,
            ServiceSnapshot service,
            long now,
            Map<Outage, RemovalTimer> still,
            List<Expiry> unrecorded) {
        ToLongFunction<LiveInstance> holdMs = PanicThreshold.holdMs(service);
        long nowMs = TimeUnit.NANOSECONDS.toMillis(now);
        // The heartbeat that would revive an instance may be waiting.
        long extensionMs = replica.expiryPause().cause() == null ? 0 : maxExtensionMs;
        CrashLoop loop = new CrashLoop(service.instances());
        for (LiveInstance live : service.instances()) {
            if (!live.critical()) {
                continue;
            }
            if (live.heartbeatExpiryUnrecorded() || !live.unrecordedExpiries().isEmpty()) {
                unrecorded.add(new Expiry(live, loop.certainlyIncludes(live)));
            }
            outages(namespace, live).forEach((outage, afterMs) -> {
                RemovalTimer timer = timers.getOrDefault(outage, new RemovalTimer(nowMs));
                still.put(outage, timer);
                if (afterMs > 0
                        && timer.isDue(live, afterMs + extensionMs, holdMs.applyAsLong(live), nowMs)
                        && inFlight.size() < MAX_IN_FLIGHT
                        && !inFlight.contains(outage)
                        && budget.tryAcquire(
                                namespace + "/" + service.name(),
                                service.instances().size(),
                                now)) {
                    remove(outage, live);
                }
            });
        }
    }

    /**
     * The outages of an instance, each with the duration after which the instance is removed. Outages of its node do
     * not count.
     */
    private static Map<Outage, Long> outages(String namespace, LiveInstance live) {
        Map<Outage, Long> outages = new HashMap<>();
        if (live.criticalRevision() != 0) {
            boolean heartbeatExpired = !live.hasDeregisterAfter() && heartbeatExpired(live);
            outages.put(
                    new Outage(
                            namespace, live.key(), "", live.criticalRevision(), live.modRevision(), heartbeatExpired),
                    removedAfterMs(live));
        }
        for (Check check : live.checkDefinitions()) {
            CheckState result = CheckStates.find(live, check.getName());
            if (check.getDeregisterAfterMs() > 0 && result.getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL) {
                outages.put(
                        new Outage(
                                namespace,
                                live.key(),
                                check.getName(),
                                result.getSinceMs(),
                                live.createRevision(),
                                false),
                        check.getDeregisterAfterMs());
            }
        }
        return outages;
    }

    /** How long an instance may be critical before it is removed; 0 means forever. */
    static long removedAfterMs(LiveInstance live) {
        if (live.hasDeregisterAfter()) {
            return live.instance().getDeregisterAfterMs();
        }
        // An instance that still sends heartbeats would just register again, and lose its check results each time.
        return heartbeatExpired(live) ? DEFAULT_AFTER_MS : 0;
    }

    private static boolean heartbeatExpired(LiveInstance live) {
        return live.ephemeral() && live.leaseId() == 0;
    }

    private void remove(Outage outage, LiveInstance live) {
        InstanceKey key = live.key();
        RecordCommand command = registry.removal(JOB.in(outage.namespace), key, live)
                .whenModifiedAt(key.instanceRecord(), live.modRevision());
        if (outage.check.isEmpty() && heartbeatExpired(live)) {
            command.whenMissing(key.heartbeatRecord());
        } else {
            live.checks().stream()
                    .filter(check -> check.getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL)
                    .forEach(check -> command.whenModifiedAt(
                            key.checkRecord(check.getName()), live.checkRevision(check.getName())));
        }
        inFlight.add(outage);
        var _ = records.commit(command.build()).whenComplete((result, failure) -> {
            inFlight.remove(outage);
            if (failure == null && result.getTxn().getSucceeded()) {
                LOG.info(
                        "removed an instance that was critical for too long: namespace={} instance={}" + " revision={}",
                        outage.namespace,
                        key,
                        result.getRevision());
            }
        });
    }

    /** Records when heartbeats and checks expired. Without a record, a restarted member would not know the time. */
    private void recordExpiries(String namespace, List<Expiry> unrecorded) {
        List<Expiry> batch = new ArrayList<>();
        int notes = 0;
        for (Expiry expiry : unrecorded) {
            LiveInstance live = expiry.live;
            if (inFlight.size() < MAX_IN_FLIGHT && inFlight.add(live)) {
                batch.add(expiry);
                notes += Math.max(1, live.unrecordedExpiries().size());
                if (notes >= EXPIRIES_PER_COMMAND) {
                    notes = 0;
                    writeExpiries(namespace, batch);
                    batch = new ArrayList<>();
                }
            }
        }
        if (!batch.isEmpty()) {
            writeExpiries(namespace, batch);
        }
    }

    private void writeExpiries(String namespace, List<Expiry> batch) {
        RecordCommand command = RecordCommand.by(JOB.in(namespace));
        for (Expiry expiry : batch) {
            LiveInstance live = expiry.live;
            InstanceKey key = live.key();
            command.whenModifiedAt(key.instanceRecord(), live.modRevision());
            if (live.heartbeatExpiryUnrecorded()) {
                command.whenMissing(key.heartbeatRecord())
                        .put(
                                key.checkRecord(InstanceKey.HEARTBEAT),
                                CheckRecord.newBuilder()
                                        .setStatus(HealthStatus.HEALTH_STATUS_CRITICAL)
                                        .setSinceMs(live.expiredAtMs(InstanceKey.HEARTBEAT))
                                        .setCrashed(expiry.crashed)
                                        .build());
            }
            for (CheckState expired : live.unrecordedExpiries()) {
                command.whenMissing(key.checkRecord(expired.getName()))
                        .put(
                                key.checkRecord(expired.getName()),
                                CheckStates.next(expired, expired.getStatus(), expired.getOutput()).toBuilder()
                                        .setSinceMs(live.expiredAtMs(expired.getName()))
                                        .setCrashed(expiry.crashed)
                                        .build());
            }
        }
        // If one instance has changed, the whole batch fails. The next run retries those that are still due.
        var _ = records.commit(command.build())
                .whenComplete((result, failure) -> batch.forEach(expiry -> inFlight.remove(expiry.live)));
    }
}
