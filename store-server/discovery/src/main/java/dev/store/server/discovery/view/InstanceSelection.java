package dev.store.server.discovery.view;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ResolveResponse;
import dev.store.api.v1.ServicePolicy;
import dev.store.server.discovery.request.InstanceKey;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The instances of a service that match a resolve request.
 *
 * @param local whether they are restricted to the caller's zone or region
 * @param more whether more instances match than fit into the page
 */
public record InstanceSelection(List<LiveInstance> instances, boolean local, boolean more) {
    /** The protobuf tag and length that precede each instance in the response. */
    private static final int FRAME_BYTES = 4;

    private static final Set<HealthStatus> HEALTHY =
            EnumSet.of(HealthStatus.HEALTH_STATUS_PASSING, HealthStatus.HEALTH_STATUS_WARNING);

    /** Whether a request has no filters, so that it can use the cached response. */
    public static boolean isUnfiltered(ResolveRequest request) {
        return request.getStatusesCount() == 0
                && request.getTagsCount() == 0
                && request.getMetadataCount() == 0
                && request.getLimit() == 0
                && request.getVersion().isEmpty()
                && request.getZone().isEmpty()
                && request.getRegion().isEmpty()
                && request.getCallerZone().isEmpty()
                && request.getCallerRegion().isEmpty()
                && !request.getDraining()
                && !request.getEvery()
                && !request.hasAfter();
    }

    public static InstanceSelection of(ServiceSnapshot service, ResolveRequest request) {
        List<LiveInstance> fitting = new ArrayList<>();
        String version = request.getVersion().isEmpty() && !request.getEvery()
                ? service.policy().getDefaultVersion()
                : request.getVersion();
        Set<HealthStatus> statuses = HEALTHY;
        if (request.getStatusesCount() > 0) {
            statuses = EnumSet.noneOf(HealthStatus.class);
            statuses.addAll(request.getStatusesList());
        }
        // Only these filters need the decoded instance.
        boolean byAttributes = !version.isEmpty()
                || !request.getZone().isEmpty()
                || !request.getRegion().isEmpty()
                || request.getTagsCount() > 0
                || request.getMetadataCount() > 0;
        for (LiveInstance live : service.instances()) {
            boolean wanted = (request.getEvery()
                            || statuses.contains(live.status())
                            || (service.isProtected() && !live.neverHealthy()))
                    && (request.getEvery() || request.getDraining() || !live.draining());
            if (wanted && (!byAttributes || fits(live.instance(), request, version))) {
                fitting.add(live);
            }
        }
        List<LiveInstance> near = request.getEvery() ? fitting : near(fitting, request, service.policy());
        boolean local = near.size() < fitting.size() || (!near.isEmpty() && isLocal(near, request));
        List<LiveInstance> rest = request.hasAfter() ? after(near, request) : near;
        int size = request.getLimit() == 0 ? rest.size() : pageSize(rest, request.getLimit());
        return new InstanceSelection(rest.subList(0, size), local, size < rest.size());
    }

    private static List<LiveInstance> after(List<LiveInstance> sorted, ResolveRequest request) {
        InstanceKey last = new InstanceKey(
                request.getService(),
                request.getAfter().getNode(),
                request.getAfter().getId());
        return sorted.stream().filter(live -> live.key().compareTo(last) > 0).toList();
    }

    private static int pageSize(List<LiveInstance> instances, int limit) {
        long bytes = 0;
        int size = 0;
        while (size < Math.min(limit, instances.size())) {
            bytes += instances.get(size).encoded().size() + FRAME_BYTES;
            if (bytes > Limits.RESOLVE_BYTES) {
                break;
            }
            size++;
        }
        return size;
    }

    private static boolean isLocal(List<LiveInstance> near, ResolveRequest request) {
        return (!request.getCallerZone().isEmpty() && all(near, inZone(request)))
                || (!request.getCallerRegion().isEmpty() && all(near, inRegion(request)));
    }

    private static boolean all(List<LiveInstance> instances, Predicate<LiveInstance> test) {
        return instances.stream().allMatch(test);
    }

    private static boolean fits(Instance instance, ResolveRequest request, String version) {
        if (!version.isEmpty() && !version.equals(instance.getVersion())) {
            return false;
        }
        if (!request.getZone().isEmpty() && !request.getZone().equals(instance.getZone())) {
            return false;
        }
        if (!request.getRegion().isEmpty() && !request.getRegion().equals(instance.getRegion())) {
            return false;
        }
        for (String tag : request.getTagsList()) {
            if (!instance.getTagsList().contains(tag)) {
                return false;
            }
        }
        for (Map.Entry<String, String> wanted : request.getMetadataMap().entrySet()) {
            if (!wanted.getValue().equals(instance.getMetadataMap().get(wanted.getKey()))) {
                return false;
            }
        }
        return true;
    }

    private static List<LiveInstance> near(List<LiveInstance> fitting, ResolveRequest request, ServicePolicy policy) {
        if (policy.getNoZonePreference()) {
            return fitting;
        }
        int least = Math.max(1, policy.getZoneMinHealthy());
        if (!request.getCallerZone().isEmpty()) {
            List<LiveInstance> zone = fitting.stream().filter(inZone(request)).toList();
            if (healthy(zone) >= least) {
                return zone;
            }
        }
        if (!request.getCallerRegion().isEmpty()) {
            List<LiveInstance> region =
                    fitting.stream().filter(inRegion(request)).toList();
            if (healthy(region) >= least) {
                return region;
            }
        }
        return fitting;
    }

    private static long healthy(List<LiveInstance> instances) {
        return instances.stream().filter(instance -> !instance.critical()).count();
    }

    private static Predicate<LiveInstance> inZone(ResolveRequest request) {
        return live -> live.instance().getZone().equals(request.getCallerZone());
    }

    private static Predicate<LiveInstance> inRegion(ResolveRequest request) {
        return live -> live.instance().getRegion().equals(request.getCallerRegion());
    }

    /** The encoded response, without its header. Fails if it is too large for one message. */
    public ByteString encoded(ServiceSnapshot service) {
        long size = instances.stream()
                .mapToLong(live -> live.encoded().size() + FRAME_BYTES)
                .sum();
        if (size > Limits.RESOLVE_BYTES) {
            throw new StoreException(
                    ErrorCode.RESULT_TOO_LARGE,
                    "instances of service " + service.name() + ": " + size + " bytes (expected: at most "
                            + Limits.RESOLVE_BYTES
                            + "; set a limit, and continue after the last instance of each page)");
        }
        EncodedInstances bytes =
                new EncodedInstances(ResolveResponse.INSTANCES_FIELD_NUMBER, 64 + 256 * instances.size());
        instances.forEach(bytes::add);
        ByteString rest =
                service.responseBuilder().setLocal(local).setMore(more).build().toByteString();
        return bytes.bytes().concat(rest);
    }
}
