package dev.store.server.mesh.traffic;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ResponseHeader;
import dev.store.api.v1.TrafficWatchRequest;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.quota.Quotas;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.records.Records;
import dev.store.server.kernel.subscription.SharedMessages;
import dev.store.server.kernel.subscription.Subscriber;
import dev.store.server.kernel.subscription.WatchRegistry;
import dev.store.server.mesh.policy.TrafficPolicies;
import java.util.Collection;
import java.util.Set;
import java.util.function.Predicate;

/** Fans out policy changes to this member's watches. A change wakes only the watches that cover its service. */
final class PolicyWatches extends WatchRegistry<PolicyWatches.WatchKey, PolicyWatch>
        implements TrafficPolicies.Listener {

    /** The key of a subscription. An empty service name means all services. */
    record WatchKey(String namespace, String service) {}

    private final TrafficPolicies policies;
    private final Records records;
    private final ResponseHeaders headers;
    private final Quotas quotas;
    private final SharedMessages<PolicyWatch.Sources, PolicyWatch.Encoded> encoded = new SharedMessages<>();

    PolicyWatches(TrafficPolicies policies, ServerContext context) {
        super(context.threads().watches(), PolicyWatch::allChanged);
        this.policies = policies;
        this.records = context.records();
        this.headers = context.headers();
        this.quotas = context.quotas();
    }

    @Override
    public void changed(String namespace, String service) {
        if (count() > 0) {
            watches.changed(new WatchKey(namespace, service));
        }
    }

    @Override
    protected void dispatch(WatchKey place) {
        watches.subscribers(place).forEach(watch -> watch.changed(place.service));
        watches.subscribers(new WatchKey(place.namespace, "")).forEach(watch -> watch.changed(place.service));
    }

    /** Starts a watch. */
    PolicyWatch open(
            String namespace,
            TrafficWatchRequest request,
            CanaryCandidate caller,
            Predicate<String> isReadable,
            Subscriber subscriber) {
        requireAtMostLimit("services", request.getServicesCount(), ", or none for all");
        requireAtMostLimit("known", request.getKnownCount(), "");
        PolicyWatch watch = new PolicyWatch(
                subscriber,
                this,
                new PolicyWatch.WatchScope(namespace, Set.copyOf(request.getServicesList()), caller, isReadable),
                request,
                records.fresh(Reads.LOCAL),
                quotas.watch(namespace));
        return add(watch);
    }

    private static void requireAtMostLimit(String field, int size, String alternative) {
        if (size > Limits.TRAFFIC_WATCH_SERVICES) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    field + ": " + size + " (expected: at most " + Limits.TRAFFIC_WATCH_SERVICES + alternative + ")");
        }
    }

    @Override
    protected Collection<WatchKey> keys(PolicyWatch watch) {
        PolicyWatch.WatchScope scope = watch.scope();
        return (scope.services().isEmpty() ? Set.of("") : scope.services())
                .stream()
                        .map(service -> new WatchKey(scope.namespace(), service))
                        .toList();
    }

    TrafficPolicies policies() {
        return policies;
    }

    SharedMessages<PolicyWatch.Sources, PolicyWatch.Encoded> encoded() {
        return encoded;
    }

    /** A header with the revision that the view has reached. */
    ResponseHeader reached() {
        return headers.at(records.reached());
    }
}
