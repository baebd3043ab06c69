package dev.store.server.compat.xds.gateway;

import com.google.protobuf.Any;
import com.google.protobuf.Struct;
import com.google.protobuf.UInt32Value;
import com.google.protobuf.Value;
import dev.store.api.Limits;
import dev.store.api.v1.GatewayRateLimit;
import dev.store.api.v1.GatewaySpec;
import dev.store.api.v1.TrafficRateLimit;
import dev.store.server.compat.xds.resource.RateLimitFilters;
import dev.store.server.compat.xds.v3.LocalRateLimit;
import dev.store.server.compat.xds.v3.LocalRateLimitDescriptor;
import dev.store.server.compat.xds.v3.MetadataKey;
import dev.store.server.compat.xds.v3.RateLimit;
import dev.store.server.compat.xds.v3.RateLimitDescriptor;
import dev.store.server.compat.xds.v3.Route;
import dev.store.server.compat.xds.v3.TypedExtensionConfig;
import dev.store.server.core.gateway.EffectiveRoute;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Builds the two filters that hold the token buckets of a gateway's own rate limits. As in {@link RateLimitFilters}, a route
 * only names its buckets in its metadata, so a new route table does not refill them.
 */
final class GatewayRateLimits {

    static final String BY_ADDRESS = GatewayResources.PREFIX + "address-limits";
    static final String OTHERS = GatewayResources.PREFIX + "limits";

    private static final String METADATA = "store.gateway";
    private static final String BUCKET = "bucket";
    private static final String HEADER = "header";

    /** The descriptor key that Envoy gives to the client's address. */
    private static final String ADDRESS = "remote_address";

    private GatewayRateLimits() {}

    /** Makes each request of a route take a token from the bucket of each of its limits. */
    static void enable(Route.Builder route, EffectiveRoute of) {
        Struct.Builder buckets = Struct.newBuilder();
        slots(of)
                .forEach((slot, limit) -> buckets.putFields(
                        slot, Value.newBuilder().setStringValue(limit.bucket()).build()));
        if (buckets.getFieldsCount() > 0) {
            route.getMetadataBuilder().putFilterMetadata(METADATA, buckets.build());
        }
    }

    /**
     * The limits of a route by their metadata key. Limits of the same kind share a key across routes, because Envoy looks
     * up every key for every request.
     */
    private static Map<String, EffectiveRoute.Limit> slots(EffectiveRoute route) {
        Map<String, EffectiveRoute.Limit> slots = new LinkedHashMap<>();
        for (EffectiveRoute.Limit each : route.limits()) {
            GatewayRateLimit limit = each.limit();
            String kind = limit.getByClientAddress() ? ADDRESS : HEADER + ":" + limit.getByHeader();
            slots.put(slots.size() + ":" + kind, each);
        }
        return slots;
    }

    /** The configuration of the filter {@link #BY_ADDRESS} or {@link #OTHERS}. */
    static TypedExtensionConfig configuration(String filter, GatewaySpec spec) {
        Map<String, GatewayRateLimit> bySlot = new TreeMap<>();
        Map<String, GatewayRateLimit> byBucket = new TreeMap<>();
        for (EffectiveRoute route : EffectiveRoute.of(spec)) {
            slots(route).forEach((slot, each) -> {
                if (each.limit().getByClientAddress() == filter.equals(BY_ADDRESS)) {
                    bySlot.put(slot, each.limit());
                    byBucket.put(each.bucket(), each.limit());
                }
            });
        }
        LocalRateLimit.Builder config = LocalRateLimit.newBuilder()
                .setStatPrefix("gateway")
                .setMaxDynamicDescriptors(UInt32Value.of(Limits.GATEWAY_RATE_LIMIT_KEYS));
        bySlot.forEach((slot, limit) -> config.addRateLimits(actions(slot, limit)));
        byBucket.forEach((bucket, limit) -> addBuckets(config, bucket, limit));
        return TypedExtensionConfig.newBuilder()
                .setName(filter)
                .setTypedConfig(Any.pack(config.build()))
                .build();
    }

    private static RateLimit actions(String slot, GatewayRateLimit limit) {
        RateLimit.Builder actions = RateLimit.newBuilder();
        actions.addActionsBuilder()
                .getMetadataBuilder()
                .setDescriptorKey(BUCKET)
                .setSource(RateLimit.Action.MetaData.Source.ROUTE_ENTRY)
                .setMetadataKey(MetadataKey.newBuilder()
                        .setKey(METADATA)
                        .addPath(MetadataKey.PathSegment.newBuilder().setKey(slot)));
        if (limit.getByClientAddress()) {
            actions.addActionsBuilder().setRemoteAddress(RateLimit.Action.RemoteAddress.getDefaultInstance());
        } else if (!limit.getByHeader().isEmpty()) {
            actions.addActionsBuilder()
                    .getRequestHeadersBuilder()
                    .setHeaderName(limit.getByHeader())
                    .setDescriptorKey(HEADER)
                    .setSkipIfAbsent(true);
        }
        return actions.build();
    }

    private static void addBuckets(LocalRateLimit.Builder config, String bucket, GatewayRateLimit limit) {
        LocalRateLimit single = RateLimitFilters.single(TrafficRateLimit.newBuilder()
                .setRequests(limit.getRequests())
                .setPerMs(limit.getPerMs())
                .setBurst(limit.getBurst())
                .build());
        LocalRateLimitDescriptor shared = LocalRateLimitDescriptor.newBuilder()
                .setTokenBucket(single.getTokenBucket())
                .addEntries(
                        RateLimitDescriptor.Entry.newBuilder().setKey(BUCKET).setValue(bucket))
                .build();
        // The shared bucket also takes the requests that lack the header, which would otherwise be unlimited.
        config.setFilterEnabled(single.getFilterEnabled())
                .setFilterEnforced(single.getFilterEnforced())
                .addDescriptors(shared);
        if (limit.getByClientAddress() || !limit.getByHeader().isEmpty()) {
            // An entry without a value makes Envoy create a bucket for each value.
            config.addDescriptors(shared.toBuilder()
                    .addEntries(RateLimitDescriptor.Entry.newBuilder()
                            .setKey(limit.getByClientAddress() ? ADDRESS : HEADER)));
        }
    }
}
