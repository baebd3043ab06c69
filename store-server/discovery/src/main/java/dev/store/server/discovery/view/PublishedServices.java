package dev.store.server.discovery.view;

import dev.store.api.v1.ServiceSummary;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.request.InstanceKey;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of one namespace. The snapshot of the node records is kept separately, so that it appears in no list of services. Only the
 * feed thread writes.
 */
final class PublishedServices {
    final ConcurrentSkipListMap<String, ServiceSnapshot> services = new ConcurrentSkipListMap<>();
    final InstanceIndex index = new InstanceIndex();
    final RegionalServices regional = new RegionalServices();
    volatile @Nullable ServiceSnapshot nodes;

    /** The names of the services that have instances. */
    final NavigableSet<String> populated = new ConcurrentSkipListSet<>();

    /** The names of the services, and of the nodes' records, with an instance that is not passing or is draining. */
    final Set<String> troubled = ConcurrentHashMap.newKeySet();

    /** The revision of the record of each unused service. */
    final Map<String, Long> unused = new ConcurrentHashMap<>();

    /** No service that the view does not have has changed after this revision. */
    volatile long absentRevision;

    /** The last change of any service. It is set after the snapshots, so a reader that reads it first misses no change. */
    volatile long revision;

    PublishedServices(long revision) {
        this.absentRevision = revision;
        this.revision = revision;
    }

    boolean isEmpty() {
        return services.isEmpty() && nodes == null && regional.regions().isEmpty();
    }

    /** A local service, or the records of the nodes. */
    @Nullable
    ServiceSnapshot get(String name) {
        return name.equals(Instances.NODES) ? nodes : services.get(name);
    }

    /** Like {@link #get}, but the name can also be that of a copy. */
    @Nullable
    ServiceSnapshot stored(String name) {
        return RegionNames.isCopy(name) ? regional.copy(name) : get(name);
    }

    /** Builds the next snapshot of a service. The local node records do not apply to a copy. */
    @Nullable
    ServiceSnapshot build(String name, ServiceRecords service, long at) {
        return service.snapshot(at, RegionNames.isCopy(name) ? null : nodes);
    }

    /** @param redefined the instances of the service whose definition has changed */
    void set(String name, ServiceRecords service, @Nullable ServiceSnapshot snapshot, Set<InstanceKey> redefined) {
        if (RegionNames.isCopy(name)) {
            regional.setCopy(name, snapshot);
            return;
        }
        ServiceSnapshot before = get(name);
        if (name.equals(Instances.NODES)) {
            nodes = snapshot;
        } else if (snapshot == null) {
            services.remove(name);
        } else {
            services.put(snapshot.name(), snapshot);
        }
        if (before != null) {
            before.evict();
        }
        index.service(name, snapshot != null);
        for (InstanceKey key : redefined) {
            index.replace(before == null ? null : before.find(key), snapshot == null ? null : snapshot.find(key));
        }
        trackUse(service, snapshot);
        ServiceSummary summary = snapshot == null ? ServiceSummary.getDefaultInstance() : snapshot.summary();
        if (summary.getWarning() + summary.getCritical() + summary.getDraining() > 0) {
            troubled.add(service.name());
        } else {
            troubled.remove(service.name());
        }
    }

    private void trackUse(ServiceRecords service, @Nullable ServiceSnapshot snapshot) {
        if (snapshot != null && service.isUnused()) {
            unused.put(service.name(), service.serviceRevision());
        } else {
            unused.remove(service.name());
        }
        if (snapshot == null || snapshot.instances().isEmpty()) {
            populated.remove(service.name());
        } else if (!service.name().equals(Instances.NODES)) {
            populated.add(service.name());
        }
    }
}
