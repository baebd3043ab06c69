package dev.store.server.regions.services;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Instance;
import dev.store.api.v1.KnownCopy;
import dev.store.api.v1.RegionExportResponse;
import dev.store.api.v1.ServiceCopyChange;
import dev.store.server.discovery.regions.ImportFence;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.request.InstanceRequests;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.discovery.view.ServiceSnapshot;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.regions.copy.CopiedData;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the changes of another region's services to their copies. */
final class ServiceImporter implements CopiedData.Importer {

    private final ServiceView view;
    private final ImportFence fence;
    private final ImportId id;
    private final CopyAdditions additions;

    /** While a service is sent as a whole: the instances of its copy that have not been listed so far. */
    private @Nullable Set<InstanceKey> unlisted;

    ServiceImporter(ServiceView view, ImportFence fence) {
        this.view = view;
        this.fence = fence;
        this.id = fence.id();
        this.additions = new CopyAdditions(view, fence);
    }

    @Override
    public List<KnownCopy> known() {
        return view.copies(id.namespace(), id.region()).values().stream()
                .filter(copy -> RegionNames.selects(fence.selection(), copy.name()))
                .map(copy -> KnownCopy.newBuilder()
                        .setName(copy.name())
                        .setVersion(InstanceCopies.checksum(copy.instances().stream()
                                .map(live -> live.peek().registered())))
                        .build())
                .toList();
    }

    /**
     * Additions come first, so that callers never see a replacement as an empty service. They have their own transactions, so that a full
     * namespace still learns of failures and removals.
     */
    @Override
    public void apply(RegionExportResponse response) {
        CopyBatch changes = new CopyBatch(id.region(), fence::command, fence::commit);
        List<Runnable> later = new ArrayList<>();
        Map<String, Integer> removals = new HashMap<>();
        for (ServiceCopyChange change : response.getServicesList()) {
            String service = InstanceRequests.name("service of the source", change.getService());
            if (!RegionNames.selects(fence.selection(), service)) {
                throw new StoreException(
                        ErrorCode.LINK_FAILED, "the source sent " + service + ", which is not selected");
            }
            ServiceSnapshot copy = view.copies(id.namespace(), id.region()).get(service);
            if (change.getDeleted()) {
                additions.forget(service);
                later.add(() -> Stream.ofNullable(copy).forEach(changes::delete));
                continue;
            }
            if (copy == null) {
                additions.create(service);
            }
            change.getRemovedList().forEach(ref -> additions.forget(service, InstanceKey.of(ref)));
            for (Instance instance : change.getInstancesList()) {
                InstanceCopies.require(instance, service, id.region());
                LiveInstance present = copy == null ? null : copy.find(InstanceKey.of(instance));
                if (present == null) {
                    additions.put(instance);
                } else if (!present.peek().registered().equals(instance)) {
                    later.add(() -> changes.put(instance));
                }
            }
            Collection<InstanceKey> removed = removed(change, copy);
            removals.merge(service, removed.size(), Integer::sum);
            later.add(() -> removed.forEach(changes::remove));
        }
        additions.writeAll();
        later.forEach(Runnable::run);
        changes.flush();
        additions.writeWhatFits(removals);
    }

    /** The list of a whole service comes from a linearizable read of the pinned history, so it states what was removed. */
    private Collection<InstanceKey> removed(ServiceCopyChange change, @Nullable ServiceSnapshot copy) {
        if (!change.getWhole()) {
            return change.getRemovedList().stream()
                    .map(InstanceKey::of)
                    .filter(key -> copy != null && copy.find(key) != null)
                    .toList();
        }
        Set<InstanceKey> rest = unlisted != null
                ? unlisted
                : Stream.ofNullable(copy)
                        .flatMap(service -> service.instances().stream())
                        .map(LiveInstance::key)
                        .collect(Collectors.toCollection(HashSet::new));
        change.getInstancesList().forEach(instance -> rest.remove(InstanceKey.of(instance)));
        unlisted = change.getContinues() ? rest : null;
        return change.getContinues() ? List.of() : rest;
    }

    @Override
    public String finishRound() {
        return additions.problem();
    }
}
