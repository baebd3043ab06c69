package dev.store.server.discovery.view;

import dev.store.api.v1.ServiceFailover;
import dev.store.api.v1.ServiceSummary;
import dev.store.server.discovery.regions.RegionNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the callers of a service get while it fails over: its local instances and the healthy ones of the target. It is an ordinary
 * snapshot to all clients, which is why released ones need no change. Immutable.
 *
 * <p>Its revision is that of the last change to either side. It also rises when callers leave and when they return, so callers that have just
 * returned get a snapshot of this kind too, without a target.
 */
final class FailoverSnapshot {

    private final ServiceSnapshot local;
    private final ServiceFailover choice;
    private final String targetName;
    private final ServiceSnapshot snapshot;

    /** A standby's instances under the name of this service, by their original. The next snapshot reuses them. */
    private final IdentityHashMap<LiveInstance, LiveInstance> renamed;

    // The target's side. The next snapshot reuses it if only the local side has changed, as in a recovery.
    private final @Nullable ServiceSnapshot target;
    private final List<LiveInstance> remote;
    private final ServiceSummary remoteCounts;

    FailoverSnapshot(
            ServiceSnapshot local,
            ServiceFailover choice,
            Function<String, @Nullable ServiceSnapshot> stored,
            @Nullable FailoverSnapshot before,
            long revision) {
        this.local = local;
        this.choice = choice;
        targetName = storedName(local.name(), choice.getTarget());
        target = choice.getTarget().isEmpty() ? null : stored.apply(targetName);
        if (before != null && before.target == target && before.targetName.equals(targetName)) {
            renamed = before.renamed;
            remote = before.remote;
            remoteCounts = before.remoteCounts;
        } else {
            renamed = new IdentityHashMap<>(0);
            remote = usable(local.name(), choice.getTarget(), target)
                    .map(live -> RegionNames.isCopy(targetName) ? live : rename(live, local.name(), choice, before))
                    .toList();
            HealthCounts counts = new HealthCounts();
            remote.forEach(live -> counts.add(live, 1));
            remoteCounts = counts.summary().build();
        }
        ServiceSummary.Builder summary = local.summary().toBuilder().clearFailover();
        List<LiveInstance> instances = local.instances();

        if (!remote.isEmpty()) {
            instances = choice.getEvacuation() ? remote : merged(local, remote);
            // A caller that preferred its own zone would overload the few instances that are left there.
            summary = counts(instances, local)
                    .setService(local.name())
                    .setFailover(choice)
                    .setPolicy(local.policy().toBuilder().setNoZonePreference(true));
        }
        long lastChange = Math.max(local.lastChange(), target == null ? 0 : target.lastChange());
        snapshot = local.with(
                summary.setLastChangeRevision(Math.max(lastChange, revision)).build(), instances);
    }

    /** The name under which the view has a service's target. */
    static String storedName(String service, String target) {
        return Objects.requireNonNullElseGet(RegionNames.standby(target), () -> RegionNames.copy(service, target));
    }

    /** The instances of a target that the callers of a service may get. A standby's consent is checked at every change. */
    static Stream<LiveInstance> usable(String service, String target, @Nullable ServiceSnapshot state) {
        if (state == null
                || (RegionNames.standby(target) != null
                        && !state.policy().getStandbyForList().contains(service))) {
            return Stream.empty();
        }
        return state.instances().stream().filter(live -> !live.critical() && !live.draining());
    }

    private LiveInstance rename(
            LiveInstance live, String service, ServiceFailover choice, @Nullable FailoverSnapshot before) {
        LiveInstance known = before == null ? null : before.renamed.get(live);
        LiveInstance next = known == null ? live.asStandby(service, choice.getTarget()) : known;
        renamed.put(live, next);
        return next;
    }

    private ServiceSummary.Builder counts(List<LiveInstance> instances, ServiceSnapshot local) {
        if (instances.size() != local.instances().size() + remote.size()) {
            HealthCounts counts = new HealthCounts();
            instances.forEach(live -> counts.add(live, 1));
            return counts.summary();
        }
        ServiceSummary own = local.summary();
        return ServiceSummary.newBuilder()
                .setInstances(instances.size())
                .setPassing(own.getPassing() + remoteCounts.getPassing())
                .setWarning(own.getWarning() + remoteCounts.getWarning())
                .setCritical(own.getCritical())
                .setDraining(own.getDraining());
    }

    /** The nodes of a target have the same prefix, so they form one block, unless local nodes have that prefix too. */
    private static List<LiveInstance> merged(ServiceSnapshot local, List<LiveInstance> remote) {
        int first = ServiceSnapshot.indexOf(local.instances(), remote.get(0).key());
        if (first < 0
                && first
                        == ServiceSnapshot.indexOf(
                                local.instances(), remote.get(remote.size() - 1).key())) {
            List<LiveInstance> all = new ArrayList<>(local.instances());
            all.addAll(-first - 1, remote);
            return Collections.unmodifiableList(all);
        }
        return Stream.concat(local.instances().stream(), remote.stream().filter(live -> local.find(live.key()) == null))
                .sorted(Comparator.comparing(LiveInstance::key))
                .toList();
    }

    /** Whether this is still the snapshot for these inputs. */
    @SuppressWarnings("ReferenceEquality") // Snapshots are replaced when they change.
    boolean isFor(ServiceSnapshot now, ServiceFailover chosen, Function<String, @Nullable ServiceSnapshot> stored) {
        return local == now
                && choice.equals(chosen)
                && (choice.getTarget().isEmpty() || target == stored.apply(targetName));
    }

    ServiceSnapshot snapshot() {
        return snapshot;
    }
}
