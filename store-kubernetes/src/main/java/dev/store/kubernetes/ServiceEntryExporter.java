package dev.store.kubernetes;

import static java.util.Objects.requireNonNullElse;

import dev.store.api.v1.ResolveResponse;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Syncs Store services to Istio ServiceEntry objects. The key is the name in Store. */
final class ServiceEntryExporter implements Reconciler {
    private static final String SPEC = "spec";
    private static final ResourceDefinitionContext TYPE = new ResourceDefinitionContext.Builder()
            .withGroup("networking.istio.io")
            .withVersion("v1")
            .withKind("ServiceEntry")
            .withPlural("serviceentries")
            .withNamespaced(true)
            .build();

    private final SyncContext context;
    private final Ownership ownership;
    private final ServiceChanges changes;
    private final OwnedObjects<GenericKubernetesResource> entries;

    ServiceEntryExporter(SyncContext context, ServiceChanges changes) {
        this.context = context;
        this.ownership = context.ownership();
        this.changes = changes;
        var api = context.kubernetes().genericKubernetesResources(TYPE).inNamespace(ownership.targetNamespace());
        ObjectCache<GenericKubernetesResource> cache = new ObjectCache<>(
                "Istio's ServiceEntry objects",
                api.withLabel(Labels.MANAGED_BY, Ownership.MANAGER),
                entry -> entry.getAdditionalProperties().remove("status"));
        entries = new OwnedObjects<>(
                context,
                api,
                cache,
                entry -> entry.get(SPEC),
                (from, to) -> to.setAdditionalProperty(
                        SPEC, from.getAdditionalProperties().get(SPEC)));
    }

    private boolean selected(String name) {
        return NamePatterns.anyMatch(context.options().toIstio, name);
    }

    @Override
    public void watch(Consumer<String> changed) {
        entries.cache().onChange(ownership::source, changed);
        entries.cache().start();
        changes.onChange(name -> {
            if (selected(name)) {
                changed.accept(name);
            }
        });
    }

    @Override
    public boolean listed() {
        return entries.cache().listed() && changes.listed();
    }

    @Override
    public Set<String> keys() {
        Set<String> keys = entries.cache().keys(ownership::source);
        changes.names().stream().filter(this::selected).forEach(keys::add);
        return keys;
    }

    @Override
    public void reconcile(String name, Problems problems) {
        GenericKubernetesResource current = entries.find(name);
        problems.about(current);
        ResolveResponse source = context.store().service(name);
        if (!selected(name) || !source.getKnown()) {
            if (current != null && context.mayRemove(problems)) {
                entries.delete(current);
            }
            return;
        }
        List<ExportedInstance> instances = ExportedInstance.select(source, ownership, true, problems);
        if (instances.isEmpty() && current == null) {
            return;
        }
        GenericKubernetesResource entry = entries.put(
                Names.dnsLabel(name),
                existing -> entry(
                        name,
                        instances,
                        existing.map(ServiceEntryExporter::spec).orElse(Map.of()),
                        problems),
                problems);
        if (entry != null && ServiceEntryMapping.capturesOtherTraffic(spec(entry))) {
            problems.about(entry);
            problems.warn(
                    "CapturesPort",
                    "without Istio's DNS capture, this entry receives all unmatched connections to its TCP ports; set spec.addresses, or register the ports with a protocol",
                    "");
        }
    }

    private static Map<String, Object> spec(GenericKubernetesResource entry) {
        Map<String, Object> spec = entry.get(SPEC);
        return requireNonNullElse(spec, Map.of());
    }

    private GenericKubernetesResource entry(
            String name, List<ExportedInstance> instances, Map<String, Object> current, Problems problems) {
        String label = Names.dnsLabel(name);
        String hostPrefix = label + "." + Names.dnsLabel(ownership.storeNamespace()) + ".";
        GenericKubernetesResource entry = new GenericKubernetesResource();
        entry.setApiVersion(TYPE.getGroup() + "/" + TYPE.getVersion());
        entry.setKind(TYPE.getKind());
        entry.setMetadata(ownership.metadata(label, name).build());
        entry.setAdditionalProperty(
                SPEC, ServiceEntryMapping.spec(hostPrefix, context.options(), instances, current, problems));
        return entry;
    }

    @Override
    public void close() {
        entries.cache().close();
    }
}
