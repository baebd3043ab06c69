package dev.store.kubernetes;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The caches of Services and EndpointSlices. They keep little more than the names of objects that are not synced. A label
 * selector cannot leave those out, because a hand-written slice does not have the labels of its Service.
 */
final class ServiceCaches implements AutoCloseable {
    private final SyncContext context;
    private final ObjectCache<Service> services;
    private final ObjectCache<EndpointSlice> slices;
    private final Function<String, List<EndpointSlice>> slicesByService;
    private volatile boolean slicesStarted;

    ServiceCaches(SyncContext context) {
        this.context = context;
        String namespace = context.options().kubeNamespace;
        var serviceApi = context.kubernetes().services();
        var sliceApi = context.kubernetes().discovery().v1().endpointSlices();
        services = new ObjectCache<>(
                "Services",
                namespace == null ? serviceApi.inAnyNamespace() : serviceApi.inNamespace(namespace),
                ServiceCaches::trimService);
        slices = new ObjectCache<>(
                "EndpointSlices",
                namespace == null ? sliceApi.inAnyNamespace() : sliceApi.inNamespace(namespace),
                this::trimSlice);
        slicesByService = slices.index("service", ServiceCaches::serviceKey);
    }

    ObjectCache<Service> services() {
        return services;
    }

    ObjectCache<EndpointSlice> slices() {
        return slices;
    }

    /** The Service of a slice; empty if it is not imported. */
    Optional<Service> importedService(EndpointSlice slice) {
        return Optional.ofNullable(services.get(serviceKey(slice)))
                .filter(service -> !InstanceMapping.storeName(service).isEmpty());
    }

    /** The slices of an imported Service. They are read from the API server if one was cached before the opt-in. */
    List<EndpointSlice> slicesOf(Service service) {
        List<EndpointSlice> found = slicesByService.apply(Cache.metaNamespaceKeyFunc(service));
        if (found.stream().anyMatch(slice -> slice.getEndpoints() == null)) {
            found = context.kubernetes()
                    .discovery()
                    .v1()
                    .endpointSlices()
                    .inNamespace(service.getMetadata().getNamespace())
                    .withLabel(Labels.SLICE_SERVICE, service.getMetadata().getName())
                    .list()
                    .getItems();
            found.forEach(InstanceMapping::trim);
        }
        return found;
    }

    /** Lists the Services first, because they decide which slices are kept. */
    void start() {
        services.start(() -> {
            slices.start();
            slicesStarted = true;
        });
    }

    /** Describes the failure if a cache has made no progress within {@code --resign-after}. */
    Optional<String> outage() {
        long stalledNanos = Math.max(services.stalledNanos(), slicesStarted ? slices.stalledNanos() : 0);
        return stalledNanos > context.options().resignAfter().toNanos()
                ? Optional.of("cannot reach Kubernetes: Services or EndpointSlices cannot be watched")
                : Optional.empty();
    }

    private static String serviceKey(EndpointSlice slice) {
        return slice.getMetadata().getNamespace() + "/" + Labels.label(slice, Labels.SLICE_SERVICE);
    }

    private static void trimService(Service service) {
        if (!Ownership.isExported(service) && InstanceMapping.storeName(service).isEmpty()) {
            service.getMetadata().setLabels(Map.of());
            service.setSpec(new ServiceSpec());
            service.setStatus(null);
        }
    }

    private void trimSlice(EndpointSlice slice) {
        if (Ownership.isExported(slice)
                || !Labels.label(slice, Labels.SYNC).isEmpty()
                || importedService(slice).isPresent()) {
            InstanceMapping.trim(slice);
        } else {
            slice.getMetadata().setLabels(Map.of(Labels.SLICE_SERVICE, Labels.label(slice, Labels.SLICE_SERVICE)));
            slice.getMetadata().setOwnerReferences(List.of());
            slice.setPorts(null);
            slice.setEndpoints(null);
        }
    }

    @Override
    public void close() {
        services.close();
        slices.close();
    }
}
