package dev.store.server.service.discovery.regions;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Instance;
import dev.store.api.v1.KnownCopy;
import dev.store.api.v1.RegionExportResponse;
import dev.store.api.v1.ServiceCopyChange;
import dev.store.server.core.records.RecordCommand;
import dev.store.server.core.records.RecordFeed;
import dev.store.server.core.regions.CopiedData;
import dev.store.server.core.regions.ImportFence;
import dev.store.server.core.regions.ImportId;
import dev.store.server.core.regions.RegionNames;
import dev.store.server.service.discovery.request.InstanceKey;
import dev.store.server.service.discovery.request.InstanceRequests;
import dev.store.server.service.discovery.view.LiveInstance;
import dev.store.server.service.discovery.view.ServiceSnapshot;
import dev.store.server.service.discovery.view.ServiceView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the changes of another region's services to their copies. */
final class ServiceImporter implements CopiedData.Importer {

    /** A stream whose additions were refused is replaced after this time, so that they are sent again. */
    private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();

    private final ServiceView view;
    private final ImportFence fence;
    private final ImportId id;

    /** While a service is sent as a whole: the instances of its copy that have not been listed so far. */
    private @Nullable Set<InstanceKey> unlisted;

    /** Why additions were left out; null if none were. */
    private @Nullable StoreException refusal;

    private long refusedNanos;

    ServiceImporter(ServiceView view, ImportFence fence) {
        this.view = view;
        this.fence = fence;
        this.id = fence.id();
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
     * namespace still learns of failures and removals, after which refused ones are tried again.
     */
    @Override
    public void apply(RegionExportResponse response) {
        CopyBatch changes = new CopyBatch(id.region(), fence::command, fence::commit);
        List<RecordCommand> refused = new ArrayList<>();
        CopyBatch additions =
                new CopyBatch(id.region(), fence::command, command -> add(command, error -> refused.add(command)));
        List<Runnable> later = new ArrayList<>();
        for (ServiceCopyChange change : response.getServicesList()) {
            String service = InstanceRequests.name("service of the source", change.getService());
            if (!RegionNames.selects(fence.selection(), service)) {
                throw new StoreException(
                        ErrorCode.LINK_FAILED, "the source sent " + service + ", which is not selected");
            }
            ServiceSnapshot copy = view.copies(id.namespace(), id.region()).get(service);
            if (change.getDeleted()) {
                later.add(() -> Stream.ofNullable(copy).forEach(changes::delete));
                continue;
            }
            if (copy == null) {
                additions.create(service);
            }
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
            later.add(() -> removed.forEach(changes::remove));
        }
        additions.flush();
        later.forEach(Runnable::run);
        changes.flush();
        refused.forEach(command -> add(command, error -> {
            refusedNanos = refusal == null ? System.nanoTime() : refusedNanos;
            refusal = error;
        }));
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

    private void add(RecordCommand command, Consumer<StoreException> onFull) {
        try {
            fence.requireRoom(command);
            fence.commit(command);
        } catch (StoreException | CompletionException e) {
            StoreException error = GrpcErrors.fromGrpc(e);
            if (error.code() != ErrorCode.QUOTA_EXCEEDED && !error.details().containsKey(RecordFeed.FULL_VIEW)) {
                throw e;
            }
            onFull.accept(error);
        }
    }

    @Override
    public String finishRound() {
        if (refusal != null && System.nanoTime() - refusedNanos > RETRY_NANOS) {
            throw refusal;
        }
        return refusal == null ? "" : String.valueOf(refusal.getMessage());
    }
}
