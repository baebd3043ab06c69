package dev.store.server.discovery.check;

import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Check;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.raft.Caller;
import dev.store.raft.MemberClients;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.server.discovery.registry.ServiceRegistry;
import dev.store.server.discovery.request.ActiveCheck;
import dev.store.server.discovery.request.CheckId;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.discovery.view.ServiceSnapshot;
import dev.store.server.discovery.view.ServiceView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this member's share of the active health checks, which are assigned among the reachable members. While members
 * disagree about who is reachable, a check may run twice or late, which is harmless.
 */
public final class ActiveChecks {
    private static final Caller JOB = Caller.job("checks");
    private static final Logger LOG = LoggerFactory.getLogger(ActiveChecks.class);

    private final Replica replica;
    private final MemberClients others;
    private final ServiceRegistry registry;
    private final CheckProber prober;
    private final ScheduledExecutorService timer;
    private final Set<String> reachable = ConcurrentHashMap.newKeySet();
    private final Map<CheckId, Running> running = new HashMap<>();

    public ActiveChecks(
            Replica replica,
            MemberClients others,
            ServiceRegistry registry,
            CheckProber prober,
            ScheduledExecutorService timer) {
        this.replica = replica;
        this.others = others;
        this.registry = registry;
        this.prober = prober;
        this.timer = timer;
    }

    /**
     * Recomputes which checks this member owns, and starts and cancels checks accordingly. The timer calls it about
     * once a second.
     */
    public void run() {
        Map<CheckId, ActiveCheck> all = all();
        if (all.isEmpty()) {
            running.values().forEach(Running::cancel);
            running.clear();
            return;
        }
        pollMembers();
        Set<String> alive = new HashSet<>(reachable);
        String self = replica.info().name();
        alive.add(self);
        running.values().removeIf(check -> {
            ActiveCheck wanted = all.get(check.check.id());
            boolean continues = wanted != null
                    && check.check.equals(wanted)
                    && CheckOwners.owner(wanted.id(), alive).equals(self);
            if (!continues) {
                check.cancel();
            }
            return !continues;
        });
        all.forEach((id, check) -> {
            if (!running.containsKey(id) && CheckOwners.owner(id, alive).equals(self)) {
                Running begun = new Running(check);
                running.put(id, begun);
                begun.scheduleFirst();
            }
        });
    }

    private Map<CheckId, ActiveCheck> all() {
        Map<CheckId, ActiveCheck> all = new HashMap<>();
        ServiceView view = registry.view();
        for (String namespace : view.namespaces()) {
            for (ServiceSnapshot service : view.servicesAndNodes(namespace)) {
                if (service.hasActiveChecks()) {
                    service.instances().forEach(live -> addChecks(namespace, live, all));
                }
            }
        }
        return all;
    }

    private static void addChecks(String namespace, LiveInstance live, Map<CheckId, ActiveCheck> all) {
        Instance probed = live.probed();
        if (probed != null) {
            for (Check check : probed.getChecksList()) {
                CheckId id = new CheckId(namespace, live.key(), check.getName());
                all.put(id, new ActiveCheck(id, probed, check, live.createRevision()));
            }
        }
    }

    /** Polls the other members for reachability. The responses take effect in the next run. */
    private void pollMembers() {
        ReplicaInfo info = replica.info();
        Set<String> names = new HashSet<>();
        for (ReplicaInfo.MemberAddress member : info.members()) {
            names.add(member.name());
            if (!member.name().equals(info.name())) {
                var _ = others.at(member.clientEndpoint()).status().whenComplete((status, failure) -> {
                    if (failure == null) {
                        reachable.add(member.name());
                    } else {
                        reachable.remove(member.name());
                    }
                });
            }
        }
        reachable.retainAll(names);
    }

    /** A check that this member is running. */
    private final class Running {
        private final ActiveCheck check;
        private final CheckThresholds thresholds;
        private volatile boolean canceled;
        private volatile @Nullable Future<?> next;

        Running(ActiveCheck check) {
            this.check = check;
            LiveInstance live =
                    registry.view().find(check.id().namespace(), check.id().instance());
            this.thresholds =
                    new CheckThresholds(check.check(), present(live, check.id().check()));
        }

        private static HealthStatus present(@Nullable LiveInstance live, String name) {
            if (live != null) {
                for (CheckState state : live.checks()) {
                    if (state.getName().equals(name)) {
                        return state.getStatus();
                    }
                }
            }
            return HealthStatus.HEALTH_STATUS_CRITICAL;
        }

        /** Schedules the first probe with jitter, so that reassigned checks do not all run at once. */
        void scheduleFirst() {
            schedule(ThreadLocalRandom.current().nextLong(Math.min(1_000, check.intervalMs())));
        }

        private void schedule(long delayMs) {
            if (!canceled) {
                try {
                    next = timer.schedule(this::probe, delayMs, TimeUnit.MILLISECONDS);
                } catch (RejectedExecutionException e) {
                    canceled = true;
                }
            }
        }

        private void probe() {
            var _ = prober.probe(check).whenComplete((found, failure) -> {
                if (canceled) {
                    return;
                }
                if (!found.equals(CheckProber.Result.NONE)) {
                    report(found);
                }
                long tenth = check.intervalMs() / 10;
                schedule(
                        check.intervalMs() - tenth + ThreadLocalRandom.current().nextLong(2 * tenth));
            });
        }

        private void report(CheckProber.Result found) {
            HealthStatus status = thresholds.after(found.status());
            CheckId id = check.id();
            try {
                var _ = registry.report(
                                JOB.in(id.namespace()),
                                id.instance(),
                                "",
                                new ServiceRegistry.CheckResult(id.check(), status, found.output(), false))
                        .whenComplete((written, failure) -> {
                            if (failure != null) {
                                notWritten(GrpcErrors.fromGrpc(failure));
                            }
                        });
            } catch (StoreException e) {
                notWritten(e);
            }
        }

        private void notWritten(StoreException failure) {
            LOG.debug(
                    "could not write a check result; the next probe will try again: check={} reason={}",
                    check.id(),
                    failure.getMessage());
        }

        void cancel() {
            canceled = true;
            Future<?> scheduled = next;
            if (scheduled != null) {
                scheduled.cancel(false);
            }
        }
    }
}
