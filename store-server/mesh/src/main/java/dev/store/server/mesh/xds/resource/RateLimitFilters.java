package dev.store.server.mesh.xds.resource;

import com.google.protobuf.Any;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import dev.store.api.v1.TrafficRateLimit;
import dev.store.server.mesh.policy.FlatRoute;
import dev.store.server.mesh.xds.v3.ExtensionConfigSource;
import dev.store.server.mesh.xds.v3.FilterConfig;
import dev.store.server.mesh.xds.v3.HttpFilter;
import dev.store.server.mesh.xds.v3.LocalRateLimit;
import dev.store.server.mesh.xds.v3.MetadataKey;
import dev.store.server.mesh.xds.v3.RateLimit;
import dev.store.server.mesh.xds.v3.RateLimitDescriptor;
import dev.store.server.mesh.xds.v3.Route;
import dev.store.server.mesh.xds.v3.TypedExtensionConfig;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Builds the Envoy HTTP filters that hold the token buckets of a proxy's rate limits.
 *
 * <p>Envoy gives each route its own bucket, and refills all of them when it gets a new route table. A limit in the
 * route table would therefore be multiplied by the number of its matches and hosts, and be reset whenever any team
 * changes a policy. Instead the buckets live in HTTP filters that are configured separately (ECDS), and a route only
 * names its bucket. A new filter configuration refills that filter's buckets, and a new list of filters would drain the
 * listener. So the listener has a fixed number of filters, services are spread over them by a hash of their names, and
 * each filter is disabled except on the routes that use it.
 */
public final class RateLimitFilters {
    private static final int FILTERS = 64;
    private static final String PREFIX = "store.rate-limits.";
    private static final String METADATA = "store";
    private static final String KEY = "bucket";

    /** The names of the filters, which are also those of their configurations. */
    public static final Set<String> NAMES =
            IntStream.range(0, FILTERS).mapToObj(i -> PREFIX + i).collect(Collectors.toUnmodifiableSet());

    /** The configuration with which a route turns on a filter that its listener has disabled. */
    public static final Any ENABLED = Any.pack(
            FilterConfig.newBuilder().setConfig(Any.getDefaultInstance()).build());

    /** A token bucket, and the filter that holds it. */
    public record Bucket(String filter, String name) {}

    private RateLimitFilters() {}

    /** The bucket of a route that has a rate limit. */
    static Bucket bucket(ResourceName service, FlatRoute route) {
        String owner = service.namespace() + "/" + route.bucket().split("/", 2)[0];
        return new Bucket(
                PREFIX + Math.floorMod(owner.hashCode(), FILTERS), service.namespace() + "/" + route.bucket());
    }

    /** The entries for the listener. */
    public static List<HttpFilter> filters() {
        ExtensionConfigSource source = ExtensionConfigSource.newBuilder()
                .setConfigSource(ApiListenerBuilder.SAME_STREAM)
                .addTypeUrls(Any.pack(LocalRateLimit.getDefaultInstance()).getTypeUrl())
                .build();
        return IntStream.range(0, FILTERS)
                .mapToObj(i -> HttpFilter.newBuilder()
                        .setName(PREFIX + i)
                        .setConfigDiscovery(source)
                        .setDisabled(true)
                        .build())
                .toList();
    }

    /** Makes each request of a route take a token from a bucket. */
    static void enable(Route.Builder route, Bucket bucket) {

        Struct metadata = Struct.newBuilder()
                .putFields(KEY, Value.newBuilder().setStringValue(bucket.name).build())
                .build();
        route.putTypedPerFilterConfig(bucket.filter, ENABLED)
                .getMetadataBuilder()
                .putFilterMetadata(METADATA, metadata);
    }

    /** The configuration of a filter that has only one bucket. */
    public static LocalRateLimit single(TrafficRateLimit limit) {
        return RouteRuleBuilder.limit(limit);
    }

    /** The configuration of one filter, with the given limits by bucket name. */
    public static TypedExtensionConfig configuration(String filter, SortedMap<String, TrafficRateLimit> limits) {
        LocalRateLimit.Builder config = LocalRateLimit.newBuilder();
        limits.forEach((bucket, limit) -> {
            LocalRateLimit single = RouteRuleBuilder.limit(limit);
            config.setFilterEnabled(single.getFilterEnabled())
                    .setFilterEnforced(single.getFilterEnforced())
                    .addDescriptorsBuilder()
                    .setTokenBucket(single.getTokenBucket())
                    .addEntries(
                            RateLimitDescriptor.Entry.newBuilder().setKey(KEY).setValue(bucket));
        });
        config.setStatPrefix("store")
                .setRateLimitedAsResourceExhausted(true)
                .addRateLimitsBuilder()
                .addActionsBuilder()
                .getMetadataBuilder()
                .setDescriptorKey(KEY)
                .setSource(RateLimit.Action.MetaData.Source.ROUTE_ENTRY)
                .setMetadataKey(MetadataKey.newBuilder()
                        .setKey(METADATA)
                        .addPath(MetadataKey.PathSegment.newBuilder().setKey(KEY)));
        return TypedExtensionConfig.newBuilder()
                .setName(filter)
                .setTypedConfig(Any.pack(config.build()))
                .build();
    }
}
