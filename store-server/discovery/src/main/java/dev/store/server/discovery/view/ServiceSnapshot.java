package dev.store.server.discovery.view;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ResolveResponse;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.ServiceSummary;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.request.InstanceKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a service at the revision of its last change. Messages that go to many clients are encoded
 * once.
 */
public final class ServiceSnapshot {
    private final List<LiveInstance> instances;
    private final boolean hasActiveChecks;
    private final CacheBudget cache;
    private final ServiceSummary summary;
    private final ServiceVersion version;
    private volatile @Nullable ByteString plainResponse;
    private volatile @Nullable ResolvedService known;

    /**
     * Creates a snapshot.
     *
     * @param instances immutable, and sorted by node and id
     */
    ServiceSnapshot(ServiceSummary summary, List<LiveInstance> instances, boolean hasActiveChecks, CacheBudget cache) {
        this.summary = summary;
        this.instances = instances;
        this.hasActiveChecks = hasActiveChecks;
        this.cache = cache;
        this.version = new ServiceVersion(instances, summary);
    }

    /** A snapshot of other instances, which no member probes. */
    ServiceSnapshot with(ServiceSummary other, List<LiveInstance> others) {
        return new ServiceSnapshot(other, others, false, cache);
    }

    /** Whether any instance gets traffic, if only because the service is protected. */
    public boolean hasServing() {
        return instances.stream().anyMatch(this::isServing);
    }

    public String name() {
        return summary.getService();
    }

    /** Whether members probe one of its instances. */
    public boolean hasActiveChecks() {
        return hasActiveChecks;
    }

    public List<LiveInstance> instances() {
        return instances;
    }

    /** The policy; the default one if none was set. */
    public ServicePolicy policy() {
        return summary.getPolicy();
    }

    public ServiceSummary summary() {
        return summary;
    }

    public boolean isProtected() {
        return summary.getProtected();
    }

    public long lastChange() {
        return summary.getLastChangeRevision();
    }

    public @Nullable LiveInstance find(InstanceKey key) {
        int index = indexOf(instances, key);
        return index < 0 ? null : instances.get(index);
    }

    /** A binary search in sorted instances, with the result of {@link java.util.Collections#binarySearch}. */
    static int indexOf(List<LiveInstance> instances, InstanceKey key) {
        int low = 0;
        int high = instances.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = instances.get(middle).key().compareTo(key);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    /** Whether an instance should get traffic. A query without filters returns exactly these instances. */
    boolean isServing(LiveInstance live) {
        return !live.draining() && (!live.critical() || (isProtected() && !live.neverHealthy()));
    }

    /** The service as other modules see it. */
    ResolvedService known() {
        ResolvedService made = known;
        if (made == null) {
            List<InstanceState> all = Lists.transform(instances, LiveInstance::state);
            boolean allServe = summary.getCritical() == 0 && summary.getDraining() == 0;
            made = new ResolvedService(
                    name(),
                    lastChange(),
                    policy(),
                    PanicThreshold.percent(policy()),
                    isProtected(),
                    all,
                    allServe
                            ? all
                            : Lists.transform(
                                    instances.stream().filter(this::isServing).toList(), LiveInstance::state),
                    summary.getFailover(),
                    List.of());
            if (cache.tryAcquire(knownBytes())) {
                known = made;
            }
        }
        return made;
    }

    private long knownBytes() {
        return 150 + 4L * instances.size();
    }

    /** Drops what this snapshot has cached, but not what its instances have. */
    void evict() {
        ByteString response = plainResponse;
        cache.release((known == null ? 0 : knownBytes()) + (response == null ? 0 : response.size()));
        known = null;
        plainResponse = null;
    }

    /** The fields that all responses about the service share, without header and instances. */
    ResolveResponse.Builder responseBuilder() {
        ResolveResponse.Builder responseBuilder = ResolveResponse.newBuilder()
                .setKnown(true)
                .setProtected(isProtected())
                .setLastChangeRevision(lastChange());
        if (summary.hasPolicy()) {
            responseBuilder.setPolicy(policy());
        }
        if (summary.hasFailover()) {
            responseBuilder.setFailover(summary.getFailover());
        }
        return responseBuilder;
    }

    /** The encoded response to a request without filters, without its header. */
    public ByteString unfilteredResponse() {
        ByteString bytes = plainResponse;
        if (bytes == null) {
            bytes = InstanceSelection.of(this, dev.store.api.v1.ResolveRequest.getDefaultInstance())
                    .encoded(this);
            if (cache.tryAcquire(bytes.size())) {
                plainResponse = bytes;
            }
        }
        return bytes;
    }

    /** The service as watchers get it. */
    public ServiceVersion version() {
        return version;
    }
}
