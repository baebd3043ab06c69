package dev.store.kubernetes;

import com.google.common.collect.Sets;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Replaces the EndpointSlices of an exported service. An address that moves is first added to its new slice, so kube-proxy
 * never misses it. Linkerd drops an address that leaves any slice, so the new slice is written once more at the end.
 */
final class SliceWriter {
    private final OwnedObjects<EndpointSlice> slices;
    private final Function<String, List<EndpointSlice>> bySource;

    /** By service, the addresses that have left a slice. They stay here until all writes have succeeded. */
    private final Map<String, Set<String>> departures = new ConcurrentHashMap<>();

    SliceWriter(SyncContext context, ObjectCache<EndpointSlice> cache) {
        slices = new OwnedObjects<>(
                context,
                context.kubernetes()
                        .discovery()
                        .v1()
                        .endpointSlices()
                        .inNamespace(context.ownership().targetNamespace()),
                cache,
                slice -> Arrays.asList(
                        slice.getPorts(),
                        slice.getEndpoints(),
                        slice.getMetadata().getOwnerReferences()),
                (from, to) -> {
                    to.setPorts(from.getPorts());
                    to.setEndpoints(from.getEndpoints());
                    to.getMetadata().setOwnerReferences(from.getMetadata().getOwnerReferences());
                });
        bySource = cache.index("source", context.ownership()::source);
    }

    ObjectCache<EndpointSlice> cache() {
        return slices.cache();
    }

    void replace(String service, List<EndpointSlice> desired, Problems problems) {
        Map<String, Set<String>> wanted =
                desired.stream().collect(Collectors.toMap(SliceWriter::name, SliceWriter::readyAddresses));
        List<EndpointSlice> existing = bySource.apply(service);
        Set<String> departed = departures.computeIfAbsent(service, key -> new HashSet<>());
        Set<String> shrinking = new HashSet<>();
        for (EndpointSlice slice : existing) {
            Set<String> lost = Sets.difference(readyAddresses(slice), wanted.getOrDefault(name(slice), Set.of()));
            if (!lost.isEmpty()) {
                departed.addAll(lost);
                shrinking.add(name(slice));
            }
        }
        desired.stream()
                .sorted(Comparator.comparing(slice -> shrinking.contains(name(slice))))
                .forEachOrdered(slice -> slices.put(name(slice), current -> slice, problems));
        existing.stream().filter(slice -> !wanted.containsKey(name(slice))).forEach(slices::delete);
        desired.stream()
                .filter(slice -> readyAddresses(slice).stream().anyMatch(departed::contains))
                .forEach(slices::refresh);
        departures.remove(service);
    }

    private static String name(EndpointSlice slice) {
        return slice.getMetadata().getName();
    }

    /** Each address with each port number. */
    private static Set<String> readyAddresses(EndpointSlice slice) {
        return slice.getEndpoints().stream()
                .filter(endpoint -> endpoint.getConditions() == null
                        || Objects.requireNonNullElse(endpoint.getConditions().getReady(), true))
                .flatMap(endpoint -> slice.getPorts().stream()
                        .map(port -> endpoint.getAddresses().get(0) + ":" + port.getPort()))
                .collect(Collectors.toSet());
    }
}
