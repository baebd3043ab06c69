package dev.store.kubernetes;

import static java.util.Objects.requireNonNullElse;

import com.google.common.collect.Maps;
import dev.store.api.v1.ResolveResponse;
import dev.store.kubernetes.ServiceEntryMapping.Specs;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Syncs Store services to Istio ServiceEntry objects. The key is the name in Store. */
final class ServiceEntryExporter implements Reconciler {
    private static final String SPEC = "spec";

    /** The HTTP statuses with which Istio's webhook and its CRD refuse an object. */
    private static final Set<Integer> INVALID_OBJECT = Set.of(400, 422);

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
    private final Function<String, List<GenericKubernetesResource>> entriesBySource;

    ServiceEntryExporter(SyncContext context, ServiceChanges changes) {
        this.context = context;
        this.ownership = context.ownership();
        this.changes = changes;
        var api = context.kubernetes().genericKubernetesResources(TYPE).inNamespace(ownership.targetNamespace());
        ObjectCache<GenericKubernetesResource> cache = new ObjectCache<>(
                "Istio's ServiceEntry objects",
                api.withLabel(Labels.MANAGED_BY, Ownership.MANAGER),
                entry -> entry.getAdditionalProperties().remove("status"));
        entriesBySource = cache.index("source", ownership::source);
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
        problems.about(entries.find(name));
        ResolveResponse source = context.store().service(name);
        List<GenericKubernetesResource> existing = entriesBySource.apply(name);
        if (!selected(name) || !source.getKnown()) {
            if (!existing.isEmpty() && context.mayRemove(problems)) {
                existing.forEach(entries::delete);
            }
            return;
        }
        List<ExportedInstance> instances = ExportedInstance.select(source, ownership, true, problems);
        if (instances.isEmpty() && existing.isEmpty()) {
            return;
        }
        try {
            write(name, instances, existing, problems);
        } catch (KubernetesClientException e) {
            if (!INVALID_OBJECT.contains(e.getCode())) {
                throw e;
            }
            problems.add(
                    "Rejected",
                    "Istio rejected a ServiceEntry: " + e.getStatus().getMessage());
            existing.forEach(entry -> removeUnready(name, entry.getMetadata().getName(), instances, problems));
        }
        String version = source.getPolicy().getDefaultVersion();
        if (instances.stream()
                .anyMatch(each -> each.ready() && !each.servingOnly(version).ready())) {
            problems.warn(
                    "AllVersionsExported",
                    "Istio also calls the instances outside the default version; route to a subset with the label version="
                            + Names.labelValue(version),
                    "");
        }
    }

    /** Writes the main entry first, so that a service whose name is taken gets no further entries. */
    private void write(
            String name,
            List<ExportedInstance> instances,
            List<GenericKubernetesResource> existing,
            Problems problems) {
        String label = Names.dnsLabel(name);
        // No label has a dot, so the names of further entries belong to no other service.
        Map<String, GenericKubernetesResource> obsolete = new TreeMap<>();
        existing.stream()
                .filter(entry -> entry.getMetadata().getName().startsWith(label + "."))
                .forEach(entry -> obsolete.put(entry.getMetadata().getName().substring(label.length() + 1), entry));
        Map<String, Map<String, Object>> further = new TreeMap<>();
        GenericKubernetesResource main = entries.put(
                label,
                current -> {
                    Specs before = new Specs(
                            current.map(ServiceEntryExporter::spec).orElse(Map.of()),
                            Maps.transformValues(obsolete, ServiceEntryExporter::spec));
                    Specs after =
                            ServiceEntryMapping.specs(name, ownership, context.options(), instances, before, problems);
                    further.clear();
                    further.putAll(after.further());
                    return entry(name, label, after.main());
                },
                problems);
        if (main == null) {
            existing.forEach(entries::delete);
            return;
        }
        problems.about(main);
        further.forEach((port, spec) -> {
            obsolete.remove(port);
            entries.put(label + "." + port, current -> entry(name, label + "." + port, spec), problems);
        });
        obsolete.values().forEach(entries::delete);
        if (Stream.concat(Stream.of(spec(main)), further.values().stream())
                .anyMatch(ServiceEntryMapping::capturesOtherTraffic)) {
            problems.warn(
                    "CapturesPort",
                    "without Istio's DNS capture, this entry receives all unmatched connections to its TCP ports; set spec.addresses, or register HTTP and TLS ports with their protocol",
                    "");
        }
    }

    /** Whatever Istio has rejected, an instance that was drained or removed must get no more calls. */
    private void removeUnready(String service, String object, List<ExportedInstance> instances, Problems problems) {
        entries.put(
                object,
                current -> entry(
                        service, object, ServiceEntryMapping.withoutUnready(spec(current.orElseThrow()), instances)),
                problems);
    }

    private static Map<String, Object> spec(GenericKubernetesResource entry) {
        Map<String, Object> spec = entry.get(SPEC);
        return requireNonNullElse(spec, Map.of());
    }

    private GenericKubernetesResource entry(String service, String object, Map<String, Object> spec) {
        GenericKubernetesResource entry = new GenericKubernetesResource();
        entry.setApiVersion(TYPE.getGroup() + "/" + TYPE.getVersion());
        entry.setKind(TYPE.getKind());
        // Up to Istio 1.29, istiod misses the removal of the last endpoint, unless a label changes with it.
        entry.setMetadata(ownership
                .metadata(object, service)
                .addToLabels(Labels.EMPTY, String.valueOf(!ServiceEntryMapping.hasEndpoints(spec)))
                .build());
        entry.setAdditionalProperty(SPEC, spec);
        return entry;
    }

    @Override
    public void close() {
        entries.cache().close();
    }
}
