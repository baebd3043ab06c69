package dev.store.api.discovery;

import dev.store.api.v1.OutlierPolicy;
import dev.store.api.v1.ServicePolicy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The load balancer's state for the instances of one service, and the selection among them. Deterministic, given its
 * clock and random generator. Thread-safe.
 */
final class BackendSet {
    private static final int DEFAULT_EJECTED_PERCENT = 50;

    private final BalancerOptions options;
    private final Map<String, Backend> backends = new TreeMap<>();
    private ServicePolicy policy = ServicePolicy.getDefaultInstance();
    private List<String> failoverZones = List.of();
    private Balancing balancing;
    private BalancingStrategy strategy;
    private boolean isProtected;
    private List<Backend> candidates = List.of();
    private boolean chosen;
    private boolean returnsLater;
    private long nextReturnNanos;

    BackendSet(BalancerOptions options) {
        this.options = options;
        this.balancing = options.balancing();
        this.strategy = BalancingStrategy.of(balancing, options.random());
    }

    void update(ServiceState state, ServicePolicy newPolicy) {
        update(state, newPolicy, List.of());
    }

    synchronized void update(ServiceState state, ServicePolicy newPolicy, List<String> newFailoverZones) {
        failoverZones = newFailoverZones;
        policy = newPolicy;
        isProtected = state.isProtected();
        Map<String, Backend> old = new TreeMap<>(backends);
        backends.clear();
        for (ServiceInstance instance : state.instances()) {
            Backend known = old.get(instance.name());
            Backend backend = known == null || !known.isAt(instance)
                    ? new Backend(instance, options.nanoClock().getAsLong())
                    : known;
            backend.update(instance);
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
        return candidates.isEmpty() ? null : strategy.choose(key, now);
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

    /** Recomputes the candidates, which stay valid until the service changes or an ejection expires. */
    private void choose(long now) {
        candidates = new InstanceSelection(
                        policy, isProtected, options.version(), options.zone(), options.region(), failoverZones)
                .of(backends.values(), Backend::instance, backend -> backend.ejected(now));
        returnsLater = false;
        for (Backend backend : backends.values()) {
            if (backend.ejected(now) && (!returnsLater || backend.ejectedUntilNanos() - nextReturnNanos < 0)) {
                returnsLater = true;
                nextReturnNanos = backend.ejectedUntilNanos();
            }
        }
        strategy.chooseFrom(candidates);
        chosen = true;
    }

    /** Records the outcome of a call. */
    synchronized void end(Backend backend, boolean success, long latencyNanos) {
        long now = options.nanoClock().getAsLong();
        endWithoutOutcome(backend);
        backend.took(latencyNanos, now);
        if (success) {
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
