package dev.store.api.discovery;

import dev.store.api.v1.OutlierPolicy;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.TrafficPolicy;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The load balancer's state for the instances of one service, and the selection among them. Deterministic, given its
 * clock and random generator. Thread-safe.
 */
final class BackendSet {
    private static final int DEFAULT_EJECTED_PERCENT = 50;
    private static final long DEFAULT_SLOW_START_MS = 10_000;

    /** How often a slow start asks the algorithm again. Some prefer a new instance every time, because it has no load. */
    private static final int SLOW_START_DRAWS = 16;

    private final BalancerOptions options;
    private final Map<String, Backend> backends = new TreeMap<>();
    private ServicePolicy policy = ServicePolicy.getDefaultInstance();
    private TrafficPolicy traffic = TrafficPolicy.getDefaultInstance();
    private Balancing balancing;
    private BalancingStrategy strategy;
    private boolean isProtected;
    private List<Backend> candidates = List.of();
    /** The candidate that has started first; null if there is none. */
    private @Nullable Backend oldest;

    private boolean chosen;
    private boolean returnsLater;
    private long nextReturnNanos;

    BackendSet(BalancerOptions options) {
        this.options = options;
        this.balancing = options.balancing();
        this.strategy = BalancingStrategy.of(balancing, options.random());
    }

    void update(ServiceState state, ServicePolicy newPolicy) {
        update(state, newPolicy, TrafficPolicy.getDefaultInstance());
    }

    synchronized void update(ServiceState state, ServicePolicy newPolicy, TrafficPolicy newTraffic) {
        long now = options.nanoClock().getAsLong();
        traffic = newTraffic;
        policy = newPolicy;
        isProtected = state.isProtected();
        Map<String, Backend> old = new TreeMap<>(backends);
        backends.clear();
        for (ServiceInstance instance : state.instances()) {
            Backend known = old.get(instance.name());
            Backend backend = known == null || !known.isAt(instance) ? new Backend(instance, now) : known;
            backend.update(instance, now);
            backends.put(instance.name(), backend);
        }
        Balancing wanted = wanted(newPolicy);
        if (wanted != balancing) {
            balancing = wanted;
            strategy = BalancingStrategy.of(wanted, options.random());
        }
        chosen = false;
    }

    private Balancing wanted(ServicePolicy newPolicy) {
        return switch (newPolicy.getBalancing()) {
            case BALANCING_ROUND_ROBIN -> Balancing.ROUND_ROBIN;
            case BALANCING_RANDOM -> Balancing.RANDOM;
            case BALANCING_WEIGHTED -> Balancing.WEIGHTED;
            case BALANCING_LEAST_REQUESTS -> Balancing.LEAST_REQUESTS;
            case BALANCING_PEAK_EWMA -> Balancing.PEAK_EWMA;
            case BALANCING_CONSISTENT_HASH -> Balancing.CONSISTENT_HASH;
            case BALANCING_UNSPECIFIED, UNRECOGNIZED -> options.balancing();
        };
    }

    /** Selects an instance and records the start of a call. Returns null if no instance is available. */
    synchronized @Nullable Backend begin(String key) {
        Backend called = choose(key);
        if (called != null) {
            begin(called);
        }
        return called;
    }

    /** Selects an instance for a retry and records the start of the call; see {@link #choose(String, Backend)}. */
    synchronized @Nullable Backend begin(String key, @Nullable Backend before) {
        Backend called = choose(key, before);
        if (called != null) {
            begin(called);
        }
        return called;
    }

    /**
     * Selects an instance after failed connections, and records the start of the call.
     *
     * @param refused the instances to which this call could not connect; they are selected only if there are no others
     */
    synchronized @Nullable Backend beginExcept(String key, Set<Backend> refused) {
        Backend called = choose(key);
        if (called != null && refused.contains(called)) {
            called = other(refused).orElse(called);
        }
        if (called != null) {
            begin(called);
        }
        return called;
    }

    /** An instance that may get a call after those to which it could not connect. */
    synchronized Optional<Backend> other(Set<Backend> refused) {
        long now = options.nanoClock().getAsLong();
        return Stream.of(false, true)
                .flatMap(reserve -> selection().usable(backends.values(), Backend::instance, reserve).stream())
                .filter(backend -> !refused.contains(backend))
                .min(Comparator.comparing(backend -> backend.avoided(now)));
    }

    /**
     * Selects an instance for a retry. Returns null if no instance is available.
     *
     * @param before the instance of the previous attempt, which is avoided if there are others; null for none
     */
    synchronized @Nullable Backend choose(String key, @Nullable Backend before) {
        Backend called = choose(key);
        // The same hash key, or chance, would select the same instance again.
        for (int i = 0; before != null && called == before && i < candidates.size(); i++) {
            called = choose("");
        }
        return called;
    }

    /** Selects an instance. Returns null if no instance is available. */
    synchronized @Nullable Backend choose(String key) {
        long now = options.nanoClock().getAsLong();
        if (!chosen || (returnsLater && now - nextReturnNanos >= 0)) {
            choose(now);
        }
        Backend first = oldest;
        if (first == null) {
            return null;
        }
        // Keys stay with their instance. Other calls pass a new instance over, in proportion to its age.
        boolean keyed = balancing == Balancing.CONSISTENT_HASH && !key.isEmpty();
        long window = 1_000_000 * (traffic.getSlowStartMs() == 0 ? DEFAULT_SLOW_START_MS : traffic.getSlowStartMs());
        for (int i = 0; i < SLOW_START_DRAWS; i++) {
            Backend called = strategy.choose(key, now);
            double share = keyed ? 1 : called.warmth(now, window) / first.warmth(now, window);
            if (share >= 1 || options.random().nextDouble() < share) {
                return called;
            }
        }
        return first;
    }

    /** Records the start of a call. */
    synchronized void begin(Backend called) {
        called.begin(options.nanoClock().getAsLong());
        strategy.began(called);
    }

    /** Records a finished call that says nothing about the instance, such as a cancelled one. */
    synchronized void endWithoutOutcome(Backend called) {
        called.end();
        strategy.ended(called);
    }

    private InstanceSelection selection() {
        return new InstanceSelection(
                policy,
                isProtected,
                options.version(),
                options.zone(),
                options.region(),
                traffic.getFailoverZonesList());
    }

    /** Recomputes the candidates, which stay valid until the service changes, or an ejection or an avoidance expires. */
    private void choose(long now) {
        InstanceSelection selection = selection();
        List<Backend> reachable = backends.values().stream()
                .filter(backend -> !backend.avoided(now))
                .toList();
        candidates = selection.of(reachable, Backend::instance, backend -> backend.ejected(now));
        if (candidates.isEmpty()) {
            List<Backend> unreachable = selection.of(backends.values(), Backend::instance, _ -> false);
            List<Backend> reserve = selection.usable(reachable, Backend::instance, /* reserve= */ true);
            candidates = unreachable.isEmpty() || reserve.isEmpty() ? unreachable : reserve;
        }
        returnsLater = false;
        for (Backend backend : backends.values()) {
            if (backend.ejected(now)) {
                returnsAt(backend.ejectedUntilNanos());
            }
            if (backend.avoided(now)) {
                returnsAt(backend.startedNanos());
            }
        }
        oldest = candidates.stream()
                .min(Comparator.comparingLong(backend -> backend.startedNanos() - now))
                .orElse(null);
        strategy.chooseFrom(candidates);
        chosen = true;
    }

    private void returnsAt(long nanos) {
        if (!returnsLater || nanos - nextReturnNanos < 0) {
            returnsLater = true;
            nextReturnNanos = nanos;
        }
    }

    /** Records a call that could not connect. Unlike an ejection, that can concern any number of instances. */
    synchronized void endUnreachable(Backend backend) {
        endWithoutOutcome(backend);
        backend.unreachable(options.nanoClock().getAsLong());
        chosen = false;
    }

    /** Ends the avoidance of an instance that has accepted a connection. */
    synchronized void reached(Backend backend) {
        backend.reached(options.nanoClock().getAsLong());
        chosen = false;
    }

    /** Records the outcome of a call. */
    synchronized void end(Backend backend, boolean success, long latencyNanos) {
        long now = options.nanoClock().getAsLong();
        endWithoutOutcome(backend);
        backend.took(latencyNanos, now);
        if (success) {
            chosen &= !backend.avoided(now);
            backend.succeeded(now);
        } else if (backend.failed(policy.getOutliers(), now) && mayEject(now)) {
            backend.eject(policy.getOutliers(), now);
            chosen = false;
        }
    }

    /** Whether another instance may be ejected without exceeding the policy's limit or ejecting all instances. */
    private boolean mayEject(long now) {
        OutlierPolicy outliers = policy.getOutliers();
        int percent = outliers.getMaxEjectedPercent() == 0 ? DEFAULT_EJECTED_PERCENT : outliers.getMaxEjectedPercent();
        long ejected = backends.values().stream()
                .filter(backend -> backend.ejected(now))
                .count();
        boolean within = 100 * (ejected + 1) <= (long) percent * backends.size();
        // One instance may be ejected even if that exceeds the percentage.
        return ejected + 1 < backends.size() && (within || ejected == 0);
    }
}
