package dev.store.server.mesh.xds.gateway;

import com.google.protobuf.Any;
import com.google.protobuf.Struct;
import com.google.protobuf.UInt32Value;
import com.google.protobuf.Value;
import dev.store.api.Limits;
import dev.store.api.v1.GatewayRateLimit;
import dev.store.api.v1.GatewaySpec;
import dev.store.api.v1.TrafficRateLimit;
import dev.store.server.mesh.gateway.EffectiveRoute;
import dev.store.server.mesh.xds.resource.RateLimitFilters;
import dev.store.server.mesh.xds.v3.LocalRateLimit;
import dev.store.server.mesh.xds.v3.LocalRateLimitDescriptor;
import dev.store.server.mesh.xds.v3.MetadataKey;
import dev.store.server.mesh.xds.v3.RateLimit;
import dev.store.server.mesh.xds.v3.RateLimitDescriptor;
import dev.store.server.mesh.xds.v3.Route;
import dev.store.server.mesh.xds.v3.TypedExtensionConfig;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Builds the filters that hold the token buckets of a gateway's own rate limits. As in {@link RateLimitFilters}, a route
 * only names its buckets in its metadata, so a new route table does not refill them.
 *
 * <p>Envoy does not return a token when a later bucket refuses the request, and chooses the order within one filter itself. Each limit
 * of a request therefore has its own filter. The narrowest limit comes first, so that the requests that it refuses cost others nothing.
 */
final class GatewayRateLimits {

    private static final String BY_ADDRESS = "address-limits";
    private static final String BY_HEADER = "header-limits";
    private static final String SHARED = "limits";
    private static final int LEVELS = 3;

    static final List<String> BEFORE_TOKEN = filters(BY_ADDRESS, 0, LEVELS).toList();
    static final List<String> BEFORE_POLICY =
            Stream.concat(filters(BY_HEADER, 0, LEVELS), filters(SHARED, 0, 1)).toList();
    static final List<String> AFTER_POLICY = filters(SHARED, 1, LEVELS).toList();
    static final Set<String> NAMES = Stream.of(BEFORE_TOKEN, BEFORE_POLICY, AFTER_POLICY)
            .flatMap(List::stream)
            .collect(Collectors.toUnmodifiableSet());

    private static final String METADATA = "store.gateway";
    private static final String BUCKET = "bucket";
    private static final String HEADER = "header";

    /** The descriptor key that Envoy gives to the client's address. */
    private static final String ADDRESS = "remote_address";

    private GatewayRateLimits() {}

    /** Makes each request of a route take a token from the bucket of each of its limits. */
    static void enable(Route.Builder route, EffectiveRoute of) {
        Struct.Builder buckets = Struct.newBuilder();
        byFilter(of).forEach((filter, each) -> {
            route.putTypedPerFilterConfig(filter, RateLimitFilters.ENABLED);
            buckets.putFields(
                    slot(filter, each.limit()),
                    Value.newBuilder().setStringValue(each.bucket()).build());
        });
        if (buckets.getFieldsCount() > 0) {
            route.getMetadataBuilder().putFilterMetadata(METADATA, buckets.build());
        }
    }

    private static Stream<String> filters(String kind, int fromLevel, int toLevel) {
        return IntStream.range(fromLevel * Limits.GATEWAY_RATE_LIMITS, toLevel * Limits.GATEWAY_RATE_LIMITS)
                .mapToObj(i -> GatewayResources.PREFIX + kind + (i == 0 ? "" : "." + i));
    }

    /** The limits of a route by their filter. Among those of one kind and level, the smallest bucket comes first. */
    private static Map<String, EffectiveRoute.Limit> byFilter(EffectiveRoute route) {
        Map<String, EffectiveRoute.Limit> limits = new TreeMap<>();
        route.limits().stream()
                .sorted(Comparator.comparingInt(each -> capacity(each.limit())))
                .forEachOrdered(each -> limits.put(
                        filters(kind(each.limit()), each.level(), LEVELS)
                                .filter(name -> !limits.containsKey(name))
                                .findFirst()
                                .orElseThrow(),
                        each));
        return limits;
    }

    private static int capacity(GatewayRateLimit limit) {
        return limit.getBurst() == 0 ? limit.getRequests() : limit.getBurst();
    }

    private static String kind(GatewayRateLimit limit) {
        return limit.getByClientAddress() ? BY_ADDRESS : limit.getByHeader().isEmpty() ? SHARED : BY_HEADER;
    }

    /** The metadata key of a limit. Routes share it, because Envoy looks up every key of a filter for every request. */
    private static String slot(String filter, GatewayRateLimit limit) {
        return filter + ":" + limit.getByHeader();
    }

    /** The configuration of one of the filters. */
    static TypedExtensionConfig configuration(String filter, GatewaySpec spec) {
        Map<String, GatewayRateLimit> bySlot = new TreeMap<>();
        Map<String, GatewayRateLimit> byBucket = new TreeMap<>();
        for (EffectiveRoute route : EffectiveRoute.of(spec)) {
            EffectiveRoute.Limit each = byFilter(route).get(filter);
            if (each != null) {
                bySlot.put(slot(filter, each.limit()), each.limit());
                byBucket.put(each.bucket(), each.limit());
            }
        }
        LocalRateLimit.Builder config = LocalRateLimit.newBuilder()
                .setStatPrefix("gateway")
                .setRateLimitedAsResourceExhausted(true)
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
