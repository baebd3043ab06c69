package dev.store.kubernetes;

import static java.util.Objects.requireNonNullElse;

import dev.store.api.v1.ResolveResponse;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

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
        GenericKubernetesResource entry = current;
        try {
            entry = put(
                    name,
                    spec -> ServiceEntryMapping.spec(name, ownership, context.options(), instances, spec, problems),
                    problems);
        } catch (KubernetesClientException e) {
            if (!INVALID_OBJECT.contains(e.getCode())) {
                throw e;
            }
            problems.add(
                    "Rejected",
                    "Istio rejected the ServiceEntry: " + e.getStatus().getMessage());
            if (current != null) {
                // Whatever Istio has rejected, an instance that was drained or removed must get no more calls.
                entry = put(name, spec -> ServiceEntryMapping.withoutUnready(spec, instances), problems);
            }
        }
        if (entry != null) {
            problems.about(entry);
            warnOfRisks(spec(entry), instances, source.getPolicy().getDefaultVersion(), problems);
        }
    }

    private static void warnOfRisks(
            Map<String, Object> spec, List<ExportedInstance> instances, String defaultVersion, Problems problems) {
        if (ServiceEntryMapping.capturesOtherTraffic(spec)) {
            problems.warn(
                    "CapturesPort",
                    "without Istio's DNS capture, this entry receives all unmatched connections to its TCP ports; set spec.addresses, or register HTTP and TLS ports with their protocol",
                    "");
        }
        if (instances.stream()
                .anyMatch(each ->
                        each.ready() && !each.servingOnly(defaultVersion).ready())) {
            problems.warn(
                    "AllVersionsExported",
                    "Istio also calls the instances outside the default version; route to a subset with the label version="
                            + Names.labelValue(defaultVersion),
                    "");
        }
    }

    private static Map<String, Object> spec(GenericKubernetesResource entry) {
        Map<String, Object> spec = entry.get(SPEC);
        return requireNonNullElse(spec, Map.of());
    }

    /** Writes a service's entry with a changed spec, and returns it; null if its name is taken. */
    private @Nullable GenericKubernetesResource put(
            String name, UnaryOperator<Map<String, Object>> change, Problems problems) {
        return entries.put(
                Names.dnsLabel(name),
                existing -> entry(
                        name,
                        change.apply(existing.map(ServiceEntryExporter::spec).orElse(Map.of()))),
                problems);
    }

    private GenericKubernetesResource entry(String name, Map<String, Object> spec) {
        GenericKubernetesResource entry = new GenericKubernetesResource();
        entry.setApiVersion(TYPE.getGroup() + "/" + TYPE.getVersion());
        entry.setKind(TYPE.getKind());
        entry.setMetadata(ownership
                .metadata(Names.dnsLabel(name), name)
                .addToLabels(Labels.ENDPOINTS, ServiceEntryMapping.endpointsLabel(spec))
                .build());
        entry.setAdditionalProperty(SPEC, spec);
        return entry;
    }

    @Override
    public void close() {
        entries.cache().close();
    }
}
