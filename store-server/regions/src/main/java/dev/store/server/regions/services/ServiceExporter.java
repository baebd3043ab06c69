package dev.store.server.regions.services;

import dev.store.api.v1.Instance;
import dev.store.api.v1.KnownCopy;
import dev.store.api.v1.RegionExportResponse;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.ServiceCopyChange;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.discovery.view.ServiceSnapshot;
import dev.store.server.discovery.view.ServiceVersion;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.regions.copy.CopiedData;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Sends the changes of the selected local services to another region. */
final class ServiceExporter implements CopiedData.Exporter {

    /** A change of one instance, of which one side may be null. */
    private record Difference(
            @Nullable LiveInstance before, @Nullable LiveInstance after) {}

    private record Change(ServiceCopyChange head, Iterator<Difference> differences) {}

    private final ServiceView view;
    private final String namespace;
    private final String region;
    private final RegionSelection selection;

    /** What the receiver has once the queue is empty; empty for a service that it has in an unknown state. */
    private final Map<String, Optional<List<LiveInstance>>> sent = new HashMap<>();

    private final Deque<Change> queue = new ArrayDeque<>();
    private long comparedAt = -1;

    ServiceExporter(ServiceView view, String namespace, String region, RegionSelection selection) {
        this.view = view;
        this.namespace = namespace;
        this.region = region;
        this.selection = selection;
    }

    static Collection<ServiceSnapshot> selected(ServiceView view, String namespace, RegionSelection selection) {
        NavigableMap<String, ServiceSnapshot> all = view.services(namespace);
        Map<String, ServiceSnapshot> selected = new LinkedHashMap<>();
        for (String pattern : selection.getServicesList()) {
            String prefix = pattern.replace("*", "");
            selected.putAll(
                    all.subMap(prefix, true, pattern.endsWith("*") ? prefix + Character.MAX_VALUE : prefix, true));
        }
        return selected.values();
    }

    @Override
    public void know(List<KnownCopy> known, RegionExportResponse.Builder response) {
        for (KnownCopy copy : known) {
            ServiceSnapshot service = RegionNames.selects(selection, copy.getName())
                    ? view.services(namespace).get(copy.getName())
                    : null;
            if (service == null) {
                response.addServicesBuilder().setService(copy.getName()).setDeleted(true);
            } else {
                long checksum = InstanceCopies.checksum(
                        service.instances().stream().map(live -> InstanceCopies.of(live, region)));
                sent.put(
                        service.name(), Optional.of(service.instances()).filter(same -> checksum == copy.getVersion()));
            }
        }
    }

    @Override
    public boolean compare() {
        long revision = view.revision(namespace);
        if (revision == comparedAt) {
            return false;
        }
        comparedAt = revision;
        Set<String> deleted = new HashSet<>(sent.keySet());
        for (ServiceSnapshot service : selected(view, namespace, selection)) {
            deleted.remove(service.name());
            compare(service, sent.getOrDefault(service.name(), Optional.empty()));
            sent.put(service.name(), Optional.of(service.instances()));
        }
        for (String name : deleted) {
            sent.remove(name);
            queue.add(new Change(
                    ServiceCopyChange.newBuilder()
                            .setService(name)
                            .setDeleted(true)
                            .build(),
                    Collections.emptyIterator()));
        }
        return !queue.isEmpty();
    }

    @SuppressWarnings("ReferenceEquality")
    private void compare(ServiceSnapshot service, Optional<List<LiveInstance>> known) {
        List<LiveInstance> before = known.orElse(List.of());
        List<Difference> differences = new ArrayList<>();
        if (before != service.instances()) {
            ServiceVersion.forEachDifference(before, service.instances(), (old, now) -> {
                if (old == null
                        || now == null
                        || !InstanceCopies.of(old, region).equals(InstanceCopies.of(now, region))) {
                    differences.add(new Difference(old, now));
                }
            });
        }
        if (known.isEmpty() || !differences.isEmpty()) {
            queue.add(new Change(
                    ServiceCopyChange.newBuilder()
                            .setService(service.name())
                            .setWhole(known.isEmpty())
                            .build(),
                    differences.iterator()));
        }
    }

    @Override
    public boolean fill(RegionExportResponse.Builder response) {
        long bytes = 0;
        while (!queue.isEmpty() && bytes < CopiedData.RESPONSE_BYTES) {
            Change change = queue.element();
            ServiceCopyChange.Builder part = change.head.toBuilder();
            bytes += change.head.getSerializedSize();
            while (change.differences.hasNext() && bytes < CopiedData.RESPONSE_BYTES) {
                Difference next = change.differences.next();
                Instance copy = InstanceCopies.of(
                        next.after == null ? Objects.requireNonNull(next.before) : next.after, region);
                bytes += copy.getSerializedSize();
                if (next.after == null) {
                    part.addRemoved(Instances.ref(copy));
                } else {
                    part.addInstances(copy);
                }
            }
            response.addServices(part.setContinues(change.differences.hasNext()));
            if (!part.getContinues()) {
                queue.remove();
            }
        }
        return !queue.isEmpty();
    }

    @Override
    public int size() {
        return sent.size();
    }
}
