package dev.store.api.discovery;

import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.ResolveRequest;

/**
 * A query for the instances of a service. By default it returns the passing and warning instances that are not
 * draining, from a member's in-memory view. Immutable; each method returns a new one.
 */
public final class ServiceQuery {
    private final ResolveRequest request;

    private ServiceQuery(ResolveRequest request) {
        this.request = request;
    }

    public static ServiceQuery of(String service) {
        return new ServiceQuery(ResolveRequest.newBuilder().setService(service).build());
    }

    ResolveRequest request() {
        return request;
    }

    private static ServiceQuery of(ResolveRequest.Builder changed) {
        return new ServiceQuery(changed.build());
    }

    /** Only instances in one of these health states. */
    public ServiceQuery health(Health... wanted) {
        ResolveRequest.Builder changed = request.toBuilder().clearStatuses();
        for (Health health : wanted) {
            changed.addStatuses(health.status());
        }
        return of(changed);
    }

    /** Adds a required tag. */
    public ServiceQuery tag(String tag) {
        return of(request.toBuilder().addTags(tag));
    }

    public ServiceQuery version(String version) {
        return of(request.toBuilder().setVersion(version));
    }

    public ServiceQuery zone(String zone) {
        return of(request.toBuilder().setZone(zone));
    }

    public ServiceQuery region(String region) {
        return of(request.toBuilder().setRegion(region));
    }

    public ServiceQuery metadata(String name, String value) {
        return of(request.toBuilder().putMetadata(name, value));
    }

    /** Prefers healthy instances in this zone, then in this region, and otherwise returns all. */
    public ServiceQuery preferZone(String callerZone, String callerRegion) {
        return of(request.toBuilder().setCallerZone(callerZone).setCallerRegion(callerRegion));
    }

    /** Returns instances of any health and version, including draining ones. */
    public ServiceQuery every() {
        return of(request.toBuilder().setEvery(true));
    }

    /** Limits the number of instances, 1 to 10,000. */
    public ServiceQuery limit(int limit) {
        return of(request.toBuilder().setLimit(limit));
    }

    /** Makes the read linearizable, which costs a round trip between members. */
    public ServiceQuery linearizable() {
        return of(request.toBuilder().setRead(ReadOptions.getDefaultInstance()));
    }

    /** Makes the member wait until its view has reached this revision. */
    public ServiceQuery atLeast(long revision) {
        return of(request.toBuilder()
                .setRead(ReadOptions.newBuilder()
                        .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                        .setAtLeastRevision(revision)));
    }
}
