package dev.store.kubernetes;

import dev.store.api.v1.ResolveResponse;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Syncs Store services to Kubernetes Services and EndpointSlices. The key is the name in Store. */
final class ServiceExporter implements Reconciler {
    private final SyncContext context;
    private final Ownership ownership;
    private final ServiceChanges changes;
    private final OwnedObjects<Service> services;
    private final SliceWriter slices;

    ServiceExporter(
            SyncContext context,
            ObjectCache<Service> serviceCache,
            ObjectCache<EndpointSlice> sliceCache,
            ServiceChanges changes) {
        this.context = context;
        this.ownership = context.ownership();
        this.changes = changes;
        String namespace = ownership.targetNamespace();
        services = new OwnedObjects<>(
                context,
                context.kubernetes().services().inNamespace(namespace),
                serviceCache,
                service -> service.getSpec().getPorts(),
                (from, to) -> to.getSpec().setPorts(from.getSpec().getPorts()));
        slices = new SliceWriter(context, sliceCache);
    }

    private boolean selected(String name) {
        return NamePatterns.anyMatch(context.options().toKubernetes, name);
    }

    @Override
    public void watch(Consumer<String> changed) {
        services.cache().onChange(ownership::source, changed);
        slices.cache().onChange(ownership::source, changed);
        changes.onChange(name -> {
            if (selected(name)) {
                changed.accept(name);
            }
        });
    }

    @Override
    public boolean listed() {
        return services.cache().listed() && slices.cache().listed() && changes.listed();
    }

    @Override
    public Set<String> keys() {
        Set<String> keys = services.cache().keys(ownership::source);
        keys.addAll(slices.cache().keys(ownership::source));
        changes.names().stream().filter(this::selected).forEach(keys::add);
        return keys;
    }

    @Override
    public void reconcile(String name, Problems problems) {
        Service current = services.find(name);
        problems.about(current);
        ResolveResponse source = context.store().service(name);
        if (!selected(name) || !source.getKnown()) {
            if (current == null) {
                slices.replace(name, List.of(), problems);
            } else if (context.mayRemove(problems)) {
                services.delete(current);
            }
            return;
        }
        List<ExportedInstance> instances = ExportedInstance.select(source, ownership, false, problems).stream()
                .map(instance -> instance.servingOnly(source.getPolicy().getDefaultVersion()))
                .toList();
        Service service = null;
        // Without instances, an existing Service stays as it is and keeps its cluster IP.
        if (!instances.isEmpty()) {
            ObjectMeta metadata = ownership.metadata(Names.dnsLabel(name), name).build();
            service = services.put(
                    metadata.getName(),
                    existing -> SliceMapping.service(metadata, instances, existing.orElse(null), problems),
                    problems);
        }
        slices.replace(
                name, service == null ? List.of() : SliceMapping.slices(service, instances, ownership), problems);
    }
}
