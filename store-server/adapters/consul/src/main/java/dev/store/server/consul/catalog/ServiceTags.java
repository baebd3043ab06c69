package dev.store.server.consul.catalog;

import com.google.common.collect.Iterables;
import com.google.common.primitives.ImmutableIntArray;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.server.consul.model.ConsulInstanceJson;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.kernel.http.JsonChunks;
import dev.store.server.kernel.http.ListBody;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** Builds the response of {@code catalog/services}. Only the tags of one service are in memory at a time. */
final class ServiceTags {
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 8;
    private static final int TAG_OVERHEAD_BYTES = 100;
    private static final int SERVICE_OVERHEAD_BYTES = 200;

    private ServiceTags() {}

    /** The names of the instances' services, each with the tags of its instances. */
    static JsonNode of(ServiceRequestContext request, List<InstanceState> instances) {
        Map<String, ImmutableIntArray.Builder> positions = new TreeMap<>();
        for (int i = 0; i < instances.size(); i++) {
            positions
                    .computeIfAbsent(instances.get(i).getInstance().getService(), name -> ImmutableIntArray.builder(1))
                    .add(i);
        }
        // An error must come before the response starts.
        long mostBytes = 0;
        for (ImmutableIntArray.Builder some : positions.values()) {
            mostBytes = Math.max(mostBytes, collect(instances, some.build(), new HashSet<>()));
        }
        ListBody.retain(request, mostBytes + (long) SERVICE_OVERHEAD_BYTES * positions.size());
        return JsonChunks.object(Iterables.transform(positions.entrySet(), service -> {
            Set<String> tags = new TreeSet<>();
            collect(instances, service.getValue().build(), tags);
            return Map.entry(service.getKey(), ConsulJson.array(tags));
        }));
    }

    /** Adds the tags of some instances to a set, and returns their memory. */
    private static long collect(List<InstanceState> instances, ImmutableIntArray positions, Set<String> tags) {
        long bytes = 0;
        for (int position : positions.asList()) {
            Instance instance = instances.get(position).getInstance();
            for (String tag : ConsulInstanceJson.tags(instance)) {
                bytes += tags.add(tag) ? TAG_OVERHEAD_BYTES + tag.length() : 0;
            }
            if (bytes > MAX_BYTES) {
                throw new StoreException(
                        ErrorCode.RESULT_TOO_LARGE,
                        "distinct tags of service " + instance.getService() + ": more than " + MAX_BYTES
                                + " bytes (expected: at most that; use a filter, or raise -Xmx)");
            }
        }
        return bytes;
    }
}
