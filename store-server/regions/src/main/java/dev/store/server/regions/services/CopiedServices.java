package dev.store.server.regions.services;

import dev.store.api.v1.CopyDifferences;
import dev.store.api.v1.RegionDescribeResponse;
import dev.store.api.v1.RegionSelection;
import dev.store.raft.Caller;
import dev.store.raft.v1.RegionImportRecord;
import dev.store.server.discovery.regions.ImportFence;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.discovery.view.ServiceSnapshot;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.Records;
import dev.store.server.regions.copy.CopiedData;
import java.util.Set;
import java.util.stream.Stream;

/** The services part of imports and exports. */
public final class CopiedServices implements CopiedData {

    /** The key of an instance, and what a copy adds to it. */
    private static final int OVERHEAD_BYTES = 80;

    private final ServiceView view;
    private final RegionView regions;

    public CopiedServices(ServiceView view, RegionView regions) {
        this.view = view;
        this.regions = regions;
    }

    @Override
    public void describe(String namespace, RegionSelection selection, RegionDescribeResponse.Builder response) {
        for (ServiceSnapshot service : ServiceExporter.selected(view, namespace, selection)) {
            response.setServices(response.getServices() + 1)
                    .setInstances(response.getInstances() + service.instances().size())
                    .setInstanceBytes(response.getInstanceBytes() + bytes(service));
            if (!service.instances().isEmpty()) {
                response.addPopulatedServices(service.name());
            }
        }
    }

    private static long bytes(ServiceSnapshot service) {
        return service.instances().stream()
                .mapToLong(live ->
                        OVERHEAD_BYTES + live.peek().state().getInstance().getSerializedSize())
                .sum();
    }

    @Override
    public Exporter exporter(Caller caller, RegionSelection selection) {
        return new ServiceExporter(view, caller.namespace(), regions.own(), selection);
    }

    @Override
    public Growth compare(
            ImportId id,
            RegionSelection selection,
            RegionDescribeResponse source,
            CopyDifferences.Builder differences) {
        differences
                .setServices(differences.getServices() + source.getServices())
                .setInstances(differences.getInstances() + source.getInstances());
        Set<String> populated = Set.copyOf(source.getPopulatedServicesList());
        long keys = source.getInstances();
        long bytes = source.getInstanceBytes();
        for (ServiceSnapshot copy : view.copies(id.namespace(), id.region()).values()) {
            if (RegionNames.selects(selection, copy.name())) {
                keys -= copy.instances().size();
                bytes -= bytes(copy);
                if (!copy.instances().isEmpty() && !populated.contains(copy.name())) {
                    differences.setEmptiedServices(differences.getEmptiedServices() + 1);
                }
            }
        }
        return new Growth(keys, bytes);
    }

    @Override
    public Importer importer(ImportFence fence) {
        return new ServiceImporter(view, fence);
    }

    @Override
    public void deleteLeftovers(Records records) {
        withCopies().forEach(id -> {
            RegionView.Stored<RegionImportRecord> settings = regions.imported(id);
            CopyBatch batch = new CopyBatch(
                    id.region(),
                    () -> RecordCommand.by(id.job()).whenModifiedAt(id.key(), settings.revision()),
                    command -> records.commitAndAwaitViews(command.build()).join());
            leftovers(id, settings).forEach(batch::delete);
            batch.flush();
        });
    }

    private Stream<ImportId> withCopies() {
        return view.namespaces().stream()
                .flatMap(namespace ->
                        view.copiedRegions(namespace).stream().map(region -> new ImportId(namespace, region)));
    }

    private Stream<ServiceSnapshot> leftovers(ImportId id, RegionView.Stored<RegionImportRecord> settings) {
        return view.copies(id.namespace(), id.region()).values().stream()
                .filter(copy -> !RegionNames.selects(settings.value().getSelection(), copy.name()));
    }
}
