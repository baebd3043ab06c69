package dev.store.server.discovery.view;

import com.google.common.collect.Lists;
import dev.store.api.v1.ServiceSummary;
import dev.store.server.discovery.directory.ResolvedService;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the callers of a service with failover targets get: its local instances, and while it fails over the healthy ones of the targets.
 * It is an ordinary snapshot to all clients, which is why released ones need no change.
 *
 * <p>Its revision is that of the last change to either side. It also rises when callers leave and when they return.
 *
 * @param moved the instances of the targets that get calls
 * @param reserve those that would get calls if the called ones failed
 * @param withReserve {@code callers} and {@code reserve}
 */
@SuppressWarnings("ReferenceEquality") // Snapshots are replaced when they change.
record FailoverSnapshot(
        ServiceSnapshot local,
        FailoverRoute route,
        TargetInstances moved,
        ServiceSnapshot callers,
        TargetInstances reserve,
        ServiceSnapshot withReserve) {

    /**
     * Keeps the parts of the previous result that have not changed.
     *
     * @param revision that of the change; 0 during a load
     */
    static FailoverSnapshot of(
            ServiceSnapshot local,
            FailoverRoute route,
            Function<String, @Nullable ServiceSnapshot> stored,
            @Nullable FailoverSnapshot before,
            long revision) {
        TargetInstances moved =
                TargetInstances.of(route, /* reserve= */ false, stored, before == null ? null : before.moved);
        TargetInstances reserve =
                TargetInstances.of(route, /* reserve= */ true, stored, before == null ? null : before.reserve);
        boolean sameLocal = before != null && before.local == local;
        ServiceSnapshot callers;
        if (before != null
                && sameLocal
                && (before.moved == moved || !(before.route.failsOver() || route.failsOver()))
                && before.route.reason().equals(route.reason())) {
            callers = before.callers;
        } else if (route.failsOver() || local.summary().hasFailover() || sameLocal) {
            callers = forCallers(local, route, moved, Math.max(revision, moved.lastChange()));
        } else {
            callers = local;
        }
        ServiceSnapshot withReserve = before != null && before.callers == callers && before.reserve == reserve
                ? before.withReserve
                : at(
                        callers,
                        callers.summary().toBuilder(),
                        reserve.addedTo(callers.instances()),
                        Math.max(revision, reserve.lastChange()));
        return new FailoverSnapshot(local, route, moved, callers, reserve, withReserve);
    }

    private static ServiceSnapshot forCallers(
            ServiceSnapshot local, FailoverRoute route, TargetInstances moved, long revision) {
        if (moved.instances().isEmpty()) {
            return at(local, local.summary().toBuilder().clearFailover(), local.instances(), revision);
        }
        boolean evacuates = FailoverMoves.evacuates(route.current());
        List<LiveInstance> instances = moved.addedTo(
                evacuates
                        ? local.instances().stream()
                                .filter(live -> !moved.replaces(live))
                                .toList()
                        : local.instances());
        ServiceSummary own = local.summary();
        ServiceSummary.Builder summary =
                instances.size() != local.instances().size() + moved.instances().size()
                        ? HealthCounts.of(instances)
                        : ServiceSummary.newBuilder()
                                .setInstances(instances.size())
                                .setPassing(own.getPassing() + moved.counts().getPassing())
                                .setWarning(own.getWarning() + moved.counts().getWarning())
                                .setCritical(own.getCritical())
                                .setDraining(own.getDraining());
        // A caller that preferred its own zone would overload the few instances that are left there.
        summary.setService(local.name())
                .setFailover(route.current().toBuilder().setReason(route.reason()))
                .setPolicy(local.policy().toBuilder().setNoZonePreference(true));
        return at(local, summary, instances, revision);
    }

    private static ServiceSnapshot at(
            ServiceSnapshot base, ServiceSummary.Builder summary, List<LiveInstance> instances, long revision) {
        return base.with(
                summary.setLastChangeRevision(Math.max(base.lastChange(), revision))
                        .build(),
                instances);
    }

    /** The service as xDS sees it. */
    ResolvedService known() {
        return callers.known().at(withReserve.lastChange(), Lists.transform(reserve.instances(), LiveInstance::state));
    }
}
