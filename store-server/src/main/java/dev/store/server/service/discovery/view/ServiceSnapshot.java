package dev.store.server.service.discovery.view;

import com.google.protobuf.ByteString;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.ResolveResponse;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.ServiceSummary;
import dev.store.server.core.records.ResolvedService;
import dev.store.server.service.discovery.request.InstanceKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a service at the revision of its last change. Messages that go to many clients are encoded
 * once.
 *
 * <p>It also caches the encoded difference from the previous snapshot, which is what nearly all watchers need.
 */
public final class ServiceSnapshot {
    private final String name;
    private final List<LiveInstance> instances;
    private final @Nullable ServicePolicy setPolicy;
    private final ServiceSummary summary;
    private volatile @Nullable ByteString plainResponse;
    private volatile @Nullable SnapshotChange change;
    private volatile @Nullable ResolvedService known;

    /**
     * Creates a snapshot.
     *
     * @param instances sorted by node and id
     * @param wasProtected whether the service was protected before
     * @param lastChange the revision of the last change
     */
    ServiceSnapshot(
            String name,
            List<LiveInstance> instances,
            @Nullable ServicePolicy policy,
            boolean wasProtected,
            long lastChange) {
        this.name = name;
        this.instances = List.copyOf(instances);
        this.setPolicy = policy;
        this.summary = summarize(wasProtected, lastChange);
    }

    private ServiceSummary summarize(boolean wasProtected, long lastChange) {
        int[] counts = new int[HealthStatus.HEALTH_STATUS_CRITICAL_VALUE + 1];
        int draining = 0;
        int serving = 0;
        int healthy = 0;
        for (LiveInstance instance : instances) {
            counts[instance.status().getNumber()]++;
            if (instance.draining()) {
                draining++;
            } else if (!instance.neverHealthy()) {
                // Instances that are still starting have not failed, so scaling out does not trigger protection.
                serving++;
                healthy += instance.critical() ? 0 : 1;
            }
        }
        ServiceSummary.Builder made = ServiceSummary.newBuilder()
                .setService(name)
                .setInstances(instances.size())
                .setPassing(counts[HealthStatus.HEALTH_STATUS_PASSING_VALUE])
                .setWarning(counts[HealthStatus.HEALTH_STATUS_WARNING_VALUE])
                .setCritical(counts[HealthStatus.HEALTH_STATUS_CRITICAL_VALUE])
                .setDraining(draining)
                .setProtected(PanicThreshold.protects(wasProtected, healthy, serving, PanicThreshold.percent(policy())))
                .setLastChangeRevision(lastChange);
        if (setPolicy != null) {
            made.setPolicy(setPolicy);
        }
        return made.build();
    }

    public String name() {
        return name;
    }

    public List<LiveInstance> instances() {
        return instances;
    }

    /** The policy; the default one if none was set. */
    ServicePolicy policy() {
        return setPolicy == null ? ServicePolicy.getDefaultInstance() : setPolicy;
    }

    public ServiceSummary summary() {
        return summary;
    }

    boolean isProtected() {
        return summary.getProtected();
    }

    public long lastChange() {
        return summary.getLastChangeRevision();
    }

    @Nullable
    LiveInstance find(InstanceKey key) {
        int low = 0;
        int high = instances.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = instances.get(middle).key().compareTo(key);
            if (order == 0) {
                return instances.get(middle);
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return null;
    }

    /** Whether an instance should get traffic. A query without filters returns exactly these instances. */
    boolean isServing(LiveInstance live) {
        return !live.draining() && (!live.critical() || (isProtected() && !live.neverHealthy()));
    }

    /** The service as other modules see it. */
    ResolvedService known() {
        ResolvedService made = known;
        if (made == null) {
            made = new ResolvedService(
                    name,
                    lastChange(),
                    policy(),
                    PanicThreshold.percent(policy()),
                    isProtected(),
                    instances.stream().map(LiveInstance::state).toList(),
                    instances.stream()
                            .filter(this::isServing)
                            .map(LiveInstance::state)
                            .toList());
            known = made;
        }
        return made;
    }

    /** The fields that all responses about the service share, without header and instances. */
    ResolveResponse.Builder responseBuilder() {
        ResolveResponse.Builder responseBuilder = ResolveResponse.newBuilder()
                .setKnown(true)
                .setProtected(isProtected())
                .setLastChangeRevision(lastChange());
        if (setPolicy != null) {
            responseBuilder.setPolicy(setPolicy);
        }
        return responseBuilder;
    }

    /** The encoded response to a request without filters, without its header. */
    public ByteString unfilteredResponse() {
        ByteString bytes = plainResponse;
        if (bytes == null) {
            bytes = InstanceSelection.of(this, dev.store.api.v1.ResolveRequest.getDefaultInstance())
                    .encoded(this);
            plainResponse = bytes;
        }
        return bytes;
    }

    /** The messages for a watcher whose last snapshot is {@code before}, or that has none yet. */
    public SnapshotChange changeFrom(@Nullable ServiceSnapshot before) {
        SnapshotChange known = change;
        if (known != null && known.before() == before) {
            return known;
        }
        SnapshotChange made = SnapshotChange.between(before, this);
        // Caching one difference is enough, because nearly all watchers have the same previous snapshot. Clear the
        // previous snapshot's cache, which would otherwise keep a chain of old snapshots alive.
        if (before != null) {
            before.change = null;
        }
        change = made;
        return made;
    }
}
