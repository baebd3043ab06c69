package dev.store.server.mesh.traffic;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.ResponseHeader;
import dev.store.api.v1.TrafficWatchRequest;
import dev.store.server.configuration.canary.CanaryCandidate;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.quota.Quotas;
import dev.store.server.kernel.records.ChangeFanOut;
import dev.store.server.kernel.records.Records;
import dev.store.server.kernel.subscription.SharedMessages;
import dev.store.server.kernel.subscription.Subscriber;
import dev.store.server.mesh.policy.TrafficPolicies;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Fans out policy changes to this member's watches. A change wakes only the watches that cover its service. */
final class PolicyWatches implements TrafficPolicies.Listener {
    private static final ReadOptions FROM_MEMORY = ReadOptions.newBuilder()
            .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
            .build();

    /** The key of a subscription. An empty service name means all services. */
    private record WatchKey(String namespace, String service) {}

    private final TrafficPolicies policies;
    private final Records records;
    private final ResponseHeaders headers;
    private final Quotas quotas;
    private final SharedMessages<PolicyWatch.Sources, PolicyWatch.Encoded> encoded = new SharedMessages<>();

    private final ChangeFanOut<WatchKey, PolicyWatch> watches;
    private final AtomicInteger count = new AtomicInteger();
    private volatile boolean stopped;

    PolicyWatches(TrafficPolicies policies, ServerContext context) {
        this.policies = policies;
        this.records = context.records();
        this.headers = context.headers();
        this.quotas = context.quotas();
        this.watches = new ChangeFanOut<>(context.threads().watches(), this::dispatch, this::dispatchAll);
    }

    @Override
    public void changed(String namespace, String service) {
        if (count.get() > 0) {
            watches.changed(new WatchKey(namespace, service));
        }
    }

    @Override
    public void replaced() {
        watches.allChanged();
    }

    private void dispatchAll() {
        watches.forEach(PolicyWatch::allChanged);
    }

    private void dispatch(WatchKey place) {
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
                records.fresh(FROM_MEMORY),
                quotas.watch(namespace));
        count.incrementAndGet();
        forEachKey(watch, key -> watches.subscribe(key, watch));
        if (stopped) {
            subscriber.fail(stopping());
        }
        return watch;
    }

    private static void requireAtMostLimit(String field, int size, String alternative) {
        if (size > Limits.TRAFFIC_WATCH_SERVICES) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    field + ": " + size + " (expected: at most " + Limits.TRAFFIC_WATCH_SERVICES + alternative + ")");
        }
    }

    void remove(PolicyWatch watch) {
        count.decrementAndGet();
        forEachKey(watch, key -> watches.unsubscribe(key, watch));
    }

    private static void forEachKey(PolicyWatch watch, Consumer<WatchKey> action) {
        PolicyWatch.WatchScope scope = watch.scope();
        for (String service : scope.services().isEmpty() ? Set.of("") : scope.services()) {
            action.accept(new WatchKey(scope.namespace(), service));
        }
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

    int count() {
        return count.get();
    }

    /** Closes all current watches. */
    void closeAll(StoreException cause) {
        watches.forEach(watch -> watch.subscriber().fail(cause));
    }

    /** Closes all current and future watches. */
    void stop() {
        stopped = true;
        closeAll(stopping());
    }

    private static StoreException stopping() {
        return new StoreException(ErrorCode.NOT_READY, "the member is stopping");
    }
}
