package dev.store.server.discovery.view;

import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.SubsetFailover;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.RoutedSubset;
import dev.store.server.discovery.regions.RegionNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The instances of a service's targets that some moves send calls to, in the form in which callers get them. Immutable. */
final class TargetInstances {
    private final FailoverRoute route;
    private final Map<String, SubsetFailover> moves;
    private final Map<String, ServiceSnapshot> targets;
    private final List<LiveInstance> instances;
    private final ServiceSummary counts;

    /** The instances that callers get in another form, by their original. The successor of this object reuses them. */
    private final IdentityHashMap<LiveInstance, LiveInstance> converted = new IdentityHashMap<>(0);

    private TargetInstances(
            FailoverRoute route,
            Map<String, SubsetFailover> moves,
            Map<String, ServiceSnapshot> targets,
            boolean reserve,
            @Nullable TargetInstances before) {
        this.route = route;
        this.moves = moves;
        this.targets = targets;
        instances = targets.entrySet().stream()
                .flatMap(target -> called(target.getKey(), target.getValue())
                        .map(live -> convert(live, target.getKey(), reserve, before)))
                .sorted(Comparator.comparing(LiveInstance::key))
                .toList();
        counts = HealthCounts.of(instances).build();
    }

    /**
     * Returns the previous result if only the local side has changed, as in a recovery.
     *
     * @param reserve whether to take the route's reserve instead of its current moves
     */
    static TargetInstances of(
            FailoverRoute route,
            boolean reserve,
            Function<String, @Nullable ServiceSnapshot> stored,
            @Nullable TargetInstances before) {
        Map<String, SubsetFailover> moves = FailoverMoves.of(reserve ? route.reserve() : route.current());
        Map<String, ServiceSnapshot> targets = new HashMap<>();
        for (SubsetFailover move : moves.values()) {
            targets.computeIfAbsent(
                    move.getTarget(),
                    target -> stored.apply(storedName(route.local().getService(), target)));
        }
        return before != null
                        && before.targets.equals(targets)
                        && before.moves.equals(moves)
                        && before.route.subsets().equals(route.subsets())
                        && before.route.local().getPolicy().equals(route.local().getPolicy())
                ? before
                : new TargetInstances(route, moves, targets, reserve, before);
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

    /** Callers may name any version, so a service that fails over gets all instances except those of a subset that goes elsewhere. */
    private Stream<LiveInstance> called(String target, ServiceSnapshot state) {
        Predicate<SubsetFailover> goesThere = move -> move.getTarget().equals(target);
        return usable(route.local().getService(), target, state)
                .filter(live -> movesOf(live).anyMatch(goesThere));
    }

    /** Whether an evacuation takes a local instance from the callers. It does not if some of its calls have no other place. */
    boolean replaces(LiveInstance live) {
        return movesOf(live).allMatch(SubsetFailover::getEvacuation);
    }

    /** The moves of all calls that may go to an instance. An instance that is in no called subset follows the whole service. */
    private Stream<SubsetFailover> movesOf(LiveInstance live) {
        List<String> names = new ArrayList<>();
        for (RoutedSubset subset : route.subsets()) {
            if ((subset.called() || moves.containsKey(subset.name()))
                    && Instances.isIn(subset.selector(), live.instance())) {
                names.add(subset.name());
            }
        }
        if (names.isEmpty() || FailoverRouter.hasDefaultVersion(route.local().getPolicy(), live)) {
            names.add("");
        }
        return names.stream().map(name -> moves.getOrDefault(name, SubsetFailover.getDefaultInstance()));
    }

    private LiveInstance convert(LiveInstance live, String target, boolean reserve, @Nullable TargetInstances before) {
        boolean standby = RegionNames.standby(target) != null;
        if (!standby && !reserve) {
            return live;
        }
        LiveInstance next = before == null ? null : before.converted.get(live);
        if (next == null) {
            next = standby ? live.asStandby(route.local().getService(), target) : live;
            next = reserve ? next.asReserve() : next;
        }
        converted.put(live, next);
        return next;
    }

    List<LiveInstance> instances() {
        return instances;
    }

    ServiceSummary counts() {
        return counts;
    }

    /** The revision of the last change to a target. */
    long lastChange() {
        return targets.values().stream()
                .mapToLong(ServiceSnapshot::lastChange)
                .max()
                .orElse(0);
    }

    /** Adds these instances to sorted ones. The nodes of a target have the same prefix, so they usually form one block. */
    List<LiveInstance> addedTo(List<LiveInstance> others) {
        if (instances.isEmpty()) {
            return others;
        }
        int first = ServiceSnapshot.indexOf(others, instances.getFirst().key());
        if (first < 0
                && first == ServiceSnapshot.indexOf(others, instances.getLast().key())) {
            List<LiveInstance> all = new ArrayList<>(others);
            all.addAll(-first - 1, instances);
            return Collections.unmodifiableList(all);
        }
        return Stream.concat(
                        others.stream(),
                        instances.stream().filter(live -> ServiceSnapshot.indexOf(others, live.key()) < 0))
                .sorted(Comparator.comparing(LiveInstance::key))
                .toList();
    }
}
