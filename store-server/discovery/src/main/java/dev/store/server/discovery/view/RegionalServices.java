package dev.store.server.discovery.view;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import dev.store.server.discovery.regions.RegionNames;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of one namespace that involve another region or a standby: the copies of services, and what the callers of a service get
 * while it fails over. They are kept apart from the local services, so that no count, index or job sees them. Only the feed thread writes.
 */
final class RegionalServices {

    /** Names that differ only in letter case are neighbors. */
    private static final Comparator<String> BY_SPELLING =
            String.CASE_INSENSITIVE_ORDER.thenComparing(Comparator.naturalOrder());

    private static final NavigableMap<String, ServiceSnapshot> NONE =
            Collections.unmodifiableNavigableMap(new TreeMap<>(BY_SPELLING));

    private final Map<String, NavigableMap<String, ServiceSnapshot>> copies = new ConcurrentHashMap<>();
    private final Map<String, FailoverSnapshot> failingOver = new ConcurrentHashMap<>();

    /**
     * What the callers of each service with failover targets get. While that is the local snapshot, it is here too. Otherwise a reader
     * could see the local snapshot of a revision that has already moved the callers.
     */
    private final Map<String, ServiceSnapshot> forCallers = new ConcurrentSkipListMap<>();

    /** Where the callers of each service with failover targets go. */
    private final Map<String, FailoverRoute> routes = new ConcurrentHashMap<>();

    /** For each stored name of a target, the services whose policy has it. */
    private final SetMultimap<String, String> users = HashMultimap.create();

    static NavigableMap<String, ServiceSnapshot> none() {
        return NONE;
    }

    NavigableMap<String, ServiceSnapshot> copies(String region) {
        return copies.getOrDefault(region, NONE);
    }

    Set<String> regions() {
        return copies.keySet();
    }

    @Nullable
    ServiceSnapshot copy(String storedName) {
        return copies(RegionNames.regionOf(storedName)).get(RegionNames.serviceOf(storedName));
    }

    void setCopy(String storedName, @Nullable ServiceSnapshot snapshot) {
        String region = RegionNames.regionOf(storedName);
        NavigableMap<String, ServiceSnapshot> services =
                copies.computeIfAbsent(region, name -> new ConcurrentSkipListMap<>(BY_SPELLING));
        ServiceSnapshot before = snapshot == null
                ? services.remove(RegionNames.serviceOf(storedName))
                : services.put(snapshot.name(), snapshot);
        if (before != null) {
            before.evict();
        }
        if (services.isEmpty()) {
            copies.remove(region);
        }
    }

    Set<String> withFailover() {
        return forCallers.keySet();
    }

    Set<String> failingOver() {
        return Maps.filterValues(failingOver, one -> one.snapshot().summary().hasFailover())
                .keySet();
    }

    Collection<FailoverRoute> routes() {
        return routes.values();
    }

    /** Null unless the service has failover targets. */
    @Nullable
    ServiceSnapshot forCallers(String service) {
        return forCallers.get(service);
    }

    Stream<ServiceSnapshot> snapshots() {
        return Stream.concat(
                copies.values().stream().flatMap(services -> services.values().stream()),
                failingOver.values().stream().map(FailoverSnapshot::snapshot));
    }

    /** The services that can fail over to a local service or to a copy. */
    Set<String> users(String storedName) {
        return users.isEmpty() ? Set.of() : users.get(storedName);
    }

    /**
     * Rebuilds what the callers of a service get, and returns whether that has changed.
     *
     * @param choose decides from the local service and the previous route
     * @param revision that of the change; 0 during a load
     * @param replaced gets a snapshot that only callers had, and that is replaced now
     */
    @SuppressWarnings("ReferenceEquality") // Snapshots are replaced when they change.
    boolean refresh(
            String service,
            Function<String, @Nullable ServiceSnapshot> stored,
            BiFunction<ServiceSnapshot, @Nullable FailoverRoute, FailoverRoute> choose,
            long revision,
            Consumer<ServiceSnapshot> replaced) {
        ServiceSnapshot local = stored.apply(service);
        FailoverRoute route = local == null || local.policy().getFailoverCount() == 0
                ? null
                : choose.apply(local, routes.get(service));
        setRoute(service, route);
        FailoverSnapshot before = failingOver.get(service);
        if (local != null && route != null && before != null && before.isFor(local, route.current(), stored)) {
            return false;
        }
        // Callers that return without a change of the local service need a newer revision than it has.
        FailoverSnapshot after = local != null
                        && route != null
                        && (!route.current().getTarget().isEmpty()
                                || local.summary().hasFailover()
                                || (before != null && local.lastChange() < revision))
                ? new FailoverSnapshot(local, route.current(), stored, before, revision)
                : null;
        failingOver.compute(service, (_, _) -> after);
        ServiceSnapshot shown = after != null ? after.snapshot() : route == null ? null : local;
        ServiceSnapshot old = shown == null ? forCallers.remove(service) : forCallers.put(service, shown);
        if (before != null) {
            before.snapshot().evict();
            replaced.accept(before.snapshot());
        }
        return old != shown;
    }

    private void setRoute(String service, @Nullable FailoverRoute route) {
        FailoverRoute before = route == null ? routes.remove(service) : routes.put(service, route);
        if (!targets(before).equals(targets(route))) {
            targets(before).forEach(target -> users.remove(FailoverSnapshot.storedName(service, target), service));
            targets(route).forEach(target -> users.put(FailoverSnapshot.storedName(service, target), service));
        }
    }

    private static List<String> targets(@Nullable FailoverRoute route) {
        return route == null ? List.of() : route.local().getPolicy().getFailoverList();
    }
}
