package dev.store.server.discovery.view;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import dev.store.server.discovery.regions.RegionNames;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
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

    /** For each stored name of a chosen target, the services that fail over to it. */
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
        return failingOver.keySet();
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

    /** The services that fail over to a local service or to a copy. */
    Set<String> users(String storedName) {
        return users.isEmpty() ? Set.of() : users.get(storedName);
    }

    /**
     * Rebuilds what the callers of a service get, and returns the snapshot that this replaces, if the service failed over.
     *
     * @param revision that of the change; 0 during a load
     */
    @Nullable
    ServiceSnapshot refresh(String service, Function<String, @Nullable ServiceSnapshot> stored, long revision) {
        ServiceSnapshot local = stored.apply(service);
        FailoverSnapshot before = failingOver.get(service);
        if (before != null) {
            users.remove(before.targetName(), service);
            before.snapshot().evict();
        }
        if (local != null && local.summary().hasFailover()) {
            FailoverSnapshot after = new FailoverSnapshot(local, stored, before, revision);
            users.put(after.targetName(), service);
            failingOver.put(service, after);
            forCallers.put(service, after.snapshot());
        } else {
            failingOver.remove(service);
            forCallers.compute(
                    service, (name, old) -> local == null || local.policy().getFailoverCount() == 0 ? null : local);
        }
        return before == null ? null : before.snapshot();
    }
}
