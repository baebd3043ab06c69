package dev.store.api.discovery;

import dev.store.api.Internal;
import dev.store.api.client.Calls;
import dev.store.api.client.LiveResource;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.TrafficBreaker;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client-side load balancer for one service. It watches the service and its traffic policy, applies routes, selects
 * instances by the policy's algorithm, prefers the caller's zone, and temporarily ejects instances that keep failing.
 * Thread-safe. Selecting an instance makes no network call.
 */
public final class ServiceBalancer implements LiveResource, AutoCloseable {
    private final BalancerOptions options;
    private final String service;
    private final DestinationWatcher destinations;
    private final CircuitBreaker inFlight = new CircuitBreaker();
    private final CountDownLatch loaded = new CountDownLatch(1);
    private final CompletableFuture<ServiceState> first = new CompletableFuture<>();
    private volatile @Nullable View view;

    /** The current router, and the instances of each destination. */
    private record View(CallRouter router, Map<CallRouter.Destination, BackendSet> places) {}

    ServiceBalancer(ServicesClient services, Calls calls, String service, BalancerOptions options) {
        this.options = options;
        this.service = service;
        this.destinations = new DestinationWatcher(services, calls, service, new DestinationWatcher.Listener() {
            @Override
            public void changed() {
                update();
            }

            @Override
            public void interrupted(StoreException cause) {
                // Keep using the last known state.
            }
        });
        // The listener reads the field, and can run before this constructor returns.
        destinations.start();
    }

    private synchronized void update() {
        View before = view;
        CallRouter router = destinations.router();
        Map<CallRouter.Destination, BackendSet> places = new HashMap<>();
        for (CallRouter.Destination to : router.destinations()) {
            ServiceState state = destinations.state(to.service());
            if (state != null) {
                BackendSet known = before == null ? null : before.places.get(to);
                // A subset specifies its own version.
                BackendSet place =
                        known != null ? known : new BackendSet(to.subset().isEmpty() ? options : options.version(""));
                place.update(
                        state.of(router.in(to, state.instances())),
                        router.balancingPolicy(to, destinations.policy(to.service())),
                        router.policy());
                places.put(to, place);
            }
        }
        view = new View(router, places);
        ServiceState own = destinations.state(service);
        if (own != null) {
            loaded.countDown();
            first.complete(own.withoutReserve());
        }
    }

    /** Completes with the first state that is loaded, which may be {@linkplain ServiceState#stale() stale}. */
    public CompletableFuture<ServiceState> ready() {
        return first.copy();
    }

    /** The current state of the service; null until it has been loaded. */
    public @Nullable ServiceState state() {
        ServiceState state = destinations.state(service);
        return state == null ? null : (destinations.frozen() ? state.asStale() : state).withoutReserve();
    }

    @Override
    public boolean stale() {
        return destinations.stale();
    }

    @Override
    public Optional<StoreException> error() {
        return destinations.error();
    }

    /** Chooses an instance for a call without a key. */
    public Pick pick() {
        return pick("");
    }

    /**
     * Chooses an instance. Waits up to 5 s if the service has not been loaded yet.
     *
     * @param key the hash key for {@link Balancing#CONSISTENT_HASH}; ignored by other algorithms
     * @throws StoreException NOT_READY if the service has not been loaded; INSTANCE_NOT_FOUND if no instance is
     *     available; OVERLOADED if the traffic policy's limit on calls in flight is reached
     */
    public Pick pick(String key) {
        return pick(DescribedCall.UNKNOWN, key);
    }

    /** Like {@link #pick(String)}, but matches the call against the routes of the traffic policy. */
    public Pick pick(DescribedCall call) {
        return pick(call, "");
    }

    /** Like {@link #pick(DescribedCall)}, with a hash key. Unless it is empty, it overrides the policy's hash header. */
    public Pick pick(DescribedCall call, String key) {
        View known = known();
        begin(known);
        try {
            String hashed = keyOf(known, call, key);
            return pick(known, known.router.of(call).destination(), place -> place.begin(hashed), inFlight::end);
        } catch (RuntimeException e) {
            inFlight.end();
            throw e;
        }
    }

    private static String keyOf(View known, DescribedCall call, String key) {
        return key.isEmpty() ? known.router.key(call) : key;
    }

    private View known() {
        if (view == null) {
            awaitLoaded(Duration.ofSeconds(5));
        }
        View known = view;
        if (known == null) {
            throw new StoreException(
                    ErrorCode.NOT_READY, "service: " + service + " is not loaded yet (expected: a reachable member)");
        }
        return known;
    }

    private void begin(View known) {
        TrafficBreaker limits = known.router.policy().getBreaker();
        if (!inFlight.begin(limits)) {
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "service: " + service + " has " + limits.getMaxRequests()
                            + " calls in flight from this process (expected: fewer; the circuit breaker of"
                            + " its traffic policy allows no more)");
        }
    }

    private Pick pick(
            View known, CallRouter.Destination to, Function<BackendSet, @Nullable Backend> begin, Runnable whenEnded) {
        BackendSet place = known.places.get(to);
        Backend chosen = place == null ? null : begin.apply(place);
        if (place == null || chosen == null) {
            throw new StoreException(
                    ErrorCode.INSTANCE_NOT_FOUND,
                    "service: " + to + " has no available instance (expected: at least one healthy instance)");
        }
        return new Pick(place, chosen, whenEnded);
    }

    /**
     * Chooses an instance, calls it on this thread, and records the outcome. If the exception shows that no connection was made,
     * the call goes to another instance. Other failures are retried if the service's traffic policy says so for a POST.
     *
     * @return the call's result
     * @throws Exception the call's exception, which counts as a failure of the instance; or as for {@link #pick()}
     */
    public <T> T call(ServiceCall<T> call) throws Exception {
        try (RoutedCall routed = begin(DescribedCall.UNKNOWN, "", "POST")) {
            return routed.make(attempt -> call.to(attempt.instance()));
        }
    }

    /**
     * Makes a call on this thread, with the routing, retries and timeout of the service's traffic policy.
     *
     * @param described the attributes that routes match on
     * @return the result of the last attempt
     * @throws Exception the exception of the last attempt; or as for {@link #pick()}
     */
    public <T> T call(DescribedCall described, AttemptedCall<T> call) throws Exception {
        try (RoutedCall routed = begin(described, "")) {
            return routed.make(call);
        }
    }

    /** Begins a call whose attempts an integration makes itself. It fails like {@link #pick()}. */
    @Internal
    public RoutedCall begin(DescribedCall described, String key) {
        return begin(described, key, described.method());
    }

    /** @param method decides which failures are retried by default */
    private RoutedCall begin(DescribedCall described, String key, String method) {
        View known = known();
        CallRouter.RoutingDecision decision = known.router.of(described);
        String hashed = keyOf(known, described, key);
        begin(known);
        return new RoutedCall(
                decision.rules(),
                method,
                known.router.policy().getBreaker(),
                inFlight,
                options.nanoClock(),
                (before, refused) -> pick(
                        known,
                        decision.destination(),
                        place -> before == null ? place.beginExcept(hashed, refused) : place.begin(hashed, before),
                        () -> {}));
    }

    private void awaitLoaded(Duration time) {
        try {
            var _ = loaded.await(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * The instance that was chosen for a call. Always report the outcome with {@link #succeeded} or {@link #failed}:
     * until then, the call counts as in flight. {@link #call} reports it for you.
     */
    public final class Pick {
        private final BackendSet place;
        private final Backend backend;
        private final Runnable whenEnded;
        private final ServiceInstance instance;
        private final long begunNanos;
        private final AtomicBoolean ended = new AtomicBoolean();

        private Pick(BackendSet place, Backend backend, Runnable whenEnded) {
            this.place = place;
            this.backend = backend;
            this.whenEnded = whenEnded;
            this.instance = backend.instance();
            this.begunNanos = options.nanoClock().getAsLong();
        }

        public ServiceInstance instance() {
            return instance;
        }

        /** Reports that the call succeeded. */
        public void succeeded() {
            end(true);
        }

        /** Reports that the instance did not respond, or responded with an error. */
        public void failed() {
            end(false);
        }

        /** Reports the exception of the call. If it shows that no connection was made, the instance is avoided at once. */
        public void failed(Throwable failure) {
            if (!RetryRule.isUnsent(failure)) {
                end(false);
            } else if (ended.compareAndSet(false, true)) {
                place.endUnreachable(backend);
                whenEnded.run();
            }
        }

        Backend backend() {
            return backend;
        }

        BackendSet place() {
            return place;
        }

        private void end(boolean success) {
            if (ended.compareAndSet(false, true)) {
                place.end(backend, success, options.nanoClock().getAsLong() - begunNanos);
                whenEnded.run();
            }
        }
    }

    @Override
    public void close() {
        destinations.close();
    }
}
