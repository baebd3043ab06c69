package dev.store.server.mesh.xds.resource;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import com.google.protobuf.UInt32Value;
import com.google.protobuf.util.Durations;
import dev.store.api.v1.Balancing;
import dev.store.server.mesh.xds.v3.ClientSideWeightedRoundRobin;
import dev.store.server.mesh.xds.v3.LeastRequest;
import dev.store.server.mesh.xds.v3.LoadBalancingPolicy;
import dev.store.server.mesh.xds.v3.Random;
import dev.store.server.mesh.xds.v3.RingHash;
import dev.store.server.mesh.xds.v3.RoundRobin;
import dev.store.server.mesh.xds.v3.SlowStartConfig;
import dev.store.server.mesh.xds.v3.TypedExtensionConfig;
import dev.store.server.mesh.xds.v3.WrrLocality;

/**
 * Builds an xDS cluster's load balancing policy as a list, from which each client uses the first policy that it
 * supports. The older single-value field is not used, because clients reject the whole cluster if they do not know its
 * value.
 */
final class LoadBalancingBuilder {
    /** Power of two choices: of two random instances, the one with fewer active requests is used. */
    private static final int CHOICES = 2;

    private LoadBalancingBuilder() {}

    /** Whether instances get calls in proportion to their weights, which is the default. */
    static boolean isWeighted(Balancing balancing) {
        return balancing == Balancing.BALANCING_WEIGHTED || balancing == Balancing.BALANCING_UNSPECIFIED;
    }

    static LoadBalancingPolicy of(Balancing balancing, long slowStartMs, NodeInfo nodeInfo) {
        SlowStartConfig slowStart = slowStartMs == 0
                ? SlowStartConfig.getDefaultInstance()
                : SlowStartConfig.newBuilder()
                        .setSlowStartWindow(Durations.fromMillis(slowStartMs))
                        .build();
        RoundRobin roundRobin = slowStartMs == 0
                ? RoundRobin.getDefaultInstance()
                : RoundRobin.newBuilder().setSlowStartConfig(slowStart).build();
        LeastRequest.Builder leastRequest = LeastRequest.newBuilder().setChoiceCount(UInt32Value.of(CHOICES));
        if (slowStartMs > 0) {
            leastRequest.setSlowStartConfig(slowStart);
        }
        return switch (balancing) {
            case BALANCING_RANDOM -> list(Random.getDefaultInstance(), roundRobin);
            case BALANCING_LEAST_REQUESTS -> list(leastRequest.build(), roundRobin);
            // gRPC's equivalent depends on load reports from servers. Least requests gives nearly the same result.
            case BALANCING_PEAK_EWMA ->
                list(
                        leastRequest.build(),
                        weightedByLocality(ClientSideWeightedRoundRobin.getDefaultInstance()),
                        roundRobin);
            // Not Maglev: with it, Envoy's retries keep picking the failed instance for some keys.
            case BALANCING_CONSISTENT_HASH ->
                list(RingHash.newBuilder()
                        .setHashFunction(RingHash.HashFunction.XX_HASH)
                        .build());
            case BALANCING_ROUND_ROBIN -> list(roundRobin);
            // Proxies use endpoint weights. gRPC supports only locality weights; see EndpointBuilder.
            case BALANCING_WEIGHTED, BALANCING_UNSPECIFIED, UNRECOGNIZED ->
                nodeInfo.isProxy() ? list(roundRobin) : list(weightedByLocality(roundRobin), roundRobin);
        };
    }

    private static WrrLocality weightedByLocality(Message within) {
        return WrrLocality.newBuilder().setEndpointPickingPolicy(list(within)).build();
    }

    private static LoadBalancingPolicy list(Message... policies) {
        LoadBalancingPolicy.Builder list = LoadBalancingPolicy.newBuilder();
        for (Message policy : policies) {
            list.addPolicies(LoadBalancingPolicy.Policy.newBuilder()
                    .setTypedExtensionConfig(TypedExtensionConfig.newBuilder()
                            .setName(policy.getDescriptorForType().getFullName())
                            .setTypedConfig(Any.pack(policy))));
        }
        return list.build();
    }
}
