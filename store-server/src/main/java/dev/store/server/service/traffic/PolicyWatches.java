package dev.store.server.service.traffic;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.TrafficWatchResponse;
import dev.store.server.core.canary.CanaryCandidate;
import dev.store.server.core.grpc.ResponseHeaders;
import dev.store.server.core.records.ChangeFanOut;
import dev.store.server.core.records.Records;
import dev.store.server.core.traffic.TrafficPolicies;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** Fans out policy changes to this member's watches. A change wakes only the watches that cover its service. */
final class PolicyWatches implements TrafficPolicies.Listener {
    private static final ReadOptions FROM_MEMORY = ReadOptions.newBuilder()
            .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
            .build();

    /** The key of a subscription. An empty service name means all services. */
    private record WatchKey(String namespace, String service) {}

    private final TrafficPolicies policies;
    private final Executor executor;
    private final ChangeFanOut<WatchKey, PolicyWatch> watches;
    private final AtomicInteger count = new AtomicInteger();
    private volatile boolean stopped;

    PolicyWatches(TrafficPolicies policies, Executor executor) {
        this.policies = policies;
        this.executor = executor;
        this.watches = new ChangeFanOut<>(executor, this::dispatch, this::dispatchAll);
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

    /**
     * Starts a watch.
     *
     * @param services the services to watch; empty means all
     */
    void open(
            String namespace,
            List<String> services,
            CanaryCandidate caller,
            Predicate<String> isReadable,
            ServerCallStreamObserver<TrafficWatchResponse> call,
            Records records,
            ResponseHeaders headers) {
        if (services.size() > Limits.TRAFFIC_WATCH_SERVICES) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "services: " + services.size() + " (expected: at most " + Limits.TRAFFIC_WATCH_SERVICES
                            + ", or none for all)");
        }
        if (count.incrementAndGet() > Limits.TRAFFIC_WATCHES) {
            count.decrementAndGet();
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "watches of traffic policies on this member: " + Limits.TRAFFIC_WATCHES
                            + " (expected: fewer; try another member)");
        }
        Set<String> names = services.isEmpty() ? Set.of() : Set.copyOf(services);
        PolicyWatch watch = new PolicyWatch(
                call,
                executor,
                new PolicyWatch.WatchScope(namespace, names, caller, isReadable),
                policies,
                () -> headers.at(records.reached()));
        List<WatchKey> places = names.isEmpty()
                ? List.of(new WatchKey(namespace, ""))
                : names.stream().map(name -> new WatchKey(namespace, name)).toList();
        watch.listen();
        var unusedToo = watch.whenClosed().thenRun(() -> {
            count.decrementAndGet();
            leave(places, watch);
        });
        var unused = records.fresh(FROM_MEMORY).whenComplete((revision, failure) -> {
            if (failure != null) {
                watch.fail(GrpcErrors.fromGrpc(failure));
                return;
            }
            places.forEach(place -> watches.subscribe(place, watch));
            if (watch.whenClosed().isDone()) {
                leave(places, watch);
                return;
            }
            // Start after subscribing, so that no change is missed in between.
            watch.start();
            if (stopped) {
                watch.fail(stopping());
            }
        });
    }

    private void leave(List<WatchKey> places, PolicyWatch watch) {
        places.forEach(place -> watches.unsubscribe(place, watch));
    }

    int count() {
        return count.get();
    }

    /** Closes all current watches. */
    void closeAll(StoreException cause) {
        watches.forEach(watch -> watch.fail(cause));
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
