package dev.store.server.discovery.view;

import com.google.common.collect.Collections2;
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

    /**
     * What the callers of each service with failover targets get. While that is the local snapshot, it is here too. Otherwise a reader
     * could see the local snapshot of a revision that has already moved the callers.
     */
    private final Map<String, FailoverSnapshot> forCallers = new ConcurrentSkipListMap<>();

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
        return Maps.filterValues(forCallers, one -> one.route().failsOver()).keySet();
    }

    Collection<FailoverRoute> routes() {
        return Collections2.transform(forCallers.values(), FailoverSnapshot::route);
    }

    /** Null unless the service has failover targets. */
    @Nullable
    FailoverSnapshot forCallers(String service) {
        return forCallers.get(service);
    }

    Stream<ServiceSnapshot> snapshots() {
        return Stream.concat(
                copies.values().stream().flatMap(services -> services.values().stream()),
                forCallers.values().stream().flatMap(one -> Stream.of(one.callers(), one.withReserve())));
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
        FailoverSnapshot before = forCallers.get(service);
        FailoverSnapshot after = local == null || local.policy().getFailoverCount() == 0
                ? null
                : FailoverSnapshot.of(
                        local, choose.apply(local, before == null ? null : before.route()), stored, before, revision);
        forCallers.compute(service, (_, _) -> after);
        if (!targets(before).equals(targets(after))) {
            targets(before).forEach(target -> users.remove(TargetInstances.storedName(service, target), service));
            targets(after).forEach(target -> users.put(TargetInstances.storedName(service, target), service));
        }
        if (before == null) {
            return after != null;
        }
        if (before.callers() != before.local() && (after == null || after.callers() != before.callers())) {
            before.callers().evict();
            replaced.accept(before.callers());
        }
        return after == null || after.withReserve() != before.withReserve();
    }

    private static List<String> targets(@Nullable FailoverSnapshot service) {
        return service == null ? List.of() : service.local().policy().getFailoverList();
    }
}
