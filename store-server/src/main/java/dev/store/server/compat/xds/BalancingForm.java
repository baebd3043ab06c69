package dev.store.server.compat.xds;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import com.google.protobuf.UInt32Value;
import com.google.protobuf.util.Durations;
import dev.store.api.v1.Balancing;
import dev.store.server.compat.xds.v3.ClientSideWeightedRoundRobin;
import dev.store.server.compat.xds.v3.LeastRequest;
import dev.store.server.compat.xds.v3.LoadBalancingPolicy;
import dev.store.server.compat.xds.v3.Random;
import dev.store.server.compat.xds.v3.RingHash;
import dev.store.server.compat.xds.v3.RoundRobin;
import dev.store.server.compat.xds.v3.SlowStartConfig;
import dev.store.server.compat.xds.v3.TypedExtensionConfig;
import dev.store.server.compat.xds.v3.WrrLocality;

/**
 * Builds a cluster's load balancing policy as a list, from which each client uses the first policy that it supports.
 * The older single-value field is not used, because clients reject the whole cluster if they do not know its value.
 */
final class BalancingForm {
    /** Power of two choices: of two random instances, the one with fewer active requests is used. */
    private static final int CHOICES = 2;

    private BalancingForm() {}

    /** Whether instances get calls in proportion to their weights, which is the default. */
    static boolean isWeighted(Balancing balancing) {
        return balancing == Balancing.BALANCING_WEIGHTED || balancing == Balancing.BALANCING_UNSPECIFIED;
    }

    static LoadBalancingPolicy of(Balancing balancing, long slowStartMs, Viewer viewer) {
        SlowStartConfig slowStart = slowStartMs == 0
                ? SlowStartConfig.getDefaultInstance()
                : SlowStartConfig.newBuilder()
                        .setSlowStartWindow(Durations.fromMillis(slowStartMs))
                        .build();
        RoundRobin inTurn = slowStartMs == 0
                ? RoundRobin.getDefaultInstance()
                : RoundRobin.newBuilder().setSlowStartConfig(slowStart).build();
        LeastRequest.Builder fewest = LeastRequest.newBuilder().setChoiceCount(UInt32Value.of(CHOICES));
        if (slowStartMs > 0) {
            fewest.setSlowStartConfig(slowStart);
        }
        return switch (balancing) {
            case BALANCING_RANDOM -> list(Random.getDefaultInstance(), inTurn);
            case BALANCING_LEAST_REQUESTS -> list(fewest.build(), inTurn);
            // gRPC's equivalent depends on load reports from servers. Least requests gives nearly the same result.
            case BALANCING_PEAK_EWMA ->
                list(fewest.build(), byPlace(ClientSideWeightedRoundRobin.getDefaultInstance()), inTurn);
            // Not Maglev: with it, Envoy's retries keep picking the failed instance for some keys.
            case BALANCING_CONSISTENT_HASH ->
                list(RingHash.newBuilder()
                        .setHashFunction(RingHash.HashFunction.XX_HASH)
                        .build());
            case BALANCING_ROUND_ROBIN -> list(inTurn);
            // Proxies use endpoint weights. gRPC supports only locality weights; see EndpointForm.
            case BALANCING_WEIGHTED, BALANCING_UNSPECIFIED, UNRECOGNIZED ->
                viewer.isProxy() ? list(inTurn) : list(byPlace(inTurn), inTurn);
        };
    }

    private static WrrLocality byPlace(Message within) {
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
