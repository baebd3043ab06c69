package dev.store.api.discovery;

import dev.store.api.v1.OutlierPolicy;

/** The load, latency, reachability and outlier ejection state that a balancer keeps for one instance. Guarded by the balancer. */
final class Backend {
    private static final double EWMA_DECAY_NANOS = 10e9;
    private static final long WINDOW_NANOS = 10_000_000_000L;
    private static final int WINDOW_CALLS_MIN = 20;
    private static final int DEFAULT_CONSECUTIVE = 5;
    private static final int DEFAULT_PERCENT = 50;
    private static final long DEFAULT_EJECTION_MS = 10_000;
    private static final int DOUBLINGS_MAX = 4;
    /** After this long without an ejection, the ejection time is reset to its base value. */
    private static final long EJECTION_RESET_NANOS = 600_000_000_000L;

    /** How long an instance is avoided after a failed connection. It doubles like the time of an ejection. */
    private static final long AVOIDANCE_NANOS = 2_000_000_000L;

    /** The share of its weight with which an instance starts. */
    private static final double COLD = 0.1;

    private ServiceInstance instance;

    /** Since when the instance may get calls. It is in the future while the instance is avoided. */
    private long startedNanos;

    private int failedConnections;

    private int inFlight;
    private double ewmaNanos;
    private long ewmaAtNanos;
    private boolean responded;
    /** When the instance last responded, or got a call while it had none in flight. */
    private long quietSinceNanos;

    private int failuresInARow;
    private long windowFromNanos;
    private int windowCalls;
    private int windowFailures;
    private int ejections;
    private boolean ejected;
    private long ejectedUntilNanos;

    Backend(ServiceInstance instance, long nowNanos) {
        this.instance = instance;
        this.ewmaAtNanos = nowNanos;
        this.windowFromNanos = nowNanos;
        this.startedNanos = nowNanos;
    }

    ServiceInstance instance() {
        return instance;
    }

    void update(ServiceInstance now, long nowNanos) {
        boolean returns = instance.health() == Health.CRITICAL && now.health() != Health.CRITICAL;
        // A process that restarts on the same port registers again.
        if (returns || (failedConnections > 0 && now.revision() != instance.revision())) {
            failedConnections = 0;
            startedNanos = nowNanos;
        }
        instance = now;
    }

    /** Records that no connection could be made. The calls that were already on their way do not lengthen the avoidance. */
    void unreachable(long nowNanos) {
        if (!avoided(nowNanos)) {
            startedNanos = nowNanos + (AVOIDANCE_NANOS << Math.min(failedConnections++, DOUBLINGS_MAX));
        }
    }

    void reached(long nowNanos) {
        startedNanos = avoided(nowNanos) ? nowNanos : startedNanos;
        failedConnections = 0;
    }

    boolean avoided(long nowNanos) {
        return failedConnections > 0 && startedNanos - nowNanos > 0;
    }

    long startedNanos() {
        return startedNanos;
    }

    /** The share of its weight that the instance has during a slow start. */
    double warmth(long nowNanos, long slowStartNanos) {
        return Math.clamp((double) (nowNanos - startedNanos) / slowStartNanos, COLD, 1);
    }

    /** Whether the instance still has the same address and ports. If not, another process has taken its name. */
    boolean isAt(ServiceInstance now) {
        return now.address().equals(instance.address()) && now.ports().equals(instance.ports());
    }

    int inFlight() {
        return inFlight;
    }

    void begin(long nowNanos) {
        if (inFlight == 0) {
            quietSinceNanos = nowNanos;
        }
        inFlight++;
    }

    void end() {
        inFlight--;
    }

    /**
     * The expected latency in ns: the peak EWMA of its responses, or the time that it has been unresponsive if that is
     * longer.
     */
    double latency(long nowNanos) {
        double faded = ewmaNanos * Math.exp(-(nowNanos - ewmaAtNanos) / EWMA_DECAY_NANOS);
        return inFlight == 0 ? faded : Math.max(faded, (double) (nowNanos - quietSinceNanos));
    }

    /** Whether the instance has calls in flight but no recent latency sample. */
    boolean awaitsLatencySample(long nowNanos) {
        return inFlight > 0 && (!responded || nowNanos - ewmaAtNanos > EWMA_DECAY_NANOS);
    }

    void took(long latencyNanos, long nowNanos) {
        responded = true;
        quietSinceNanos = nowNanos;
        double weight = Math.exp(-(nowNanos - ewmaAtNanos) / EWMA_DECAY_NANOS);
        ewmaNanos = latencyNanos > ewmaNanos ? latencyNanos : ewmaNanos * weight + latencyNanos * (1 - weight);
        ewmaAtNanos = nowNanos;
    }

    /** When its ejection expires, if it is {@linkplain #ejected ejected}. */
    long ejectedUntilNanos() {
        return ejectedUntilNanos;
    }

    boolean ejected(long nowNanos) {
        if (ejected && nowNanos - ejectedUntilNanos >= 0) {
            ejected = false;
            failuresInARow = 0;
            startWindow(nowNanos);
        }
        return ejected;
    }

    void succeeded(long nowNanos) {
        if (avoided(nowNanos)) {
            startedNanos = nowNanos;
        }
        failedConnections = 0;
        failuresInARow = 0;
        count(false, nowNanos);
    }

    /** Records a failure, and returns whether the instance should now be ejected. */
    boolean failed(OutlierPolicy policy, long nowNanos) {
        failuresInARow++;
        count(true, nowNanos);
        int consecutive = policy.getConsecutiveFailures() == 0 ? DEFAULT_CONSECUTIVE : policy.getConsecutiveFailures();
        int percent = policy.getErrorPercent() == 0 ? DEFAULT_PERCENT : policy.getErrorPercent();
        boolean row = consecutive > 0 && failuresInARow >= consecutive;
        boolean rate =
                percent > 0 && windowCalls >= WINDOW_CALLS_MIN && 100L * windowFailures >= (long) percent * windowCalls;
        return !ejected && (row || rate);
    }

    private void count(boolean failure, long nowNanos) {
        if (nowNanos - windowFromNanos > WINDOW_NANOS) {
            startWindow(nowNanos);
        }
        windowCalls++;
        windowFailures += failure ? 1 : 0;
    }

    private void startWindow(long nowNanos) {
        windowFromNanos = nowNanos;
        windowCalls = 0;
        windowFailures = 0;
    }

    void eject(OutlierPolicy policy, long nowNanos) {
        if (ejections > 0 && nowNanos - ejectedUntilNanos > EJECTION_RESET_NANOS) {
            ejections = 0;
        }
        long baseMs = policy.getEjectionMs() == 0 ? DEFAULT_EJECTION_MS : policy.getEjectionMs();
        ejected = true;
        ejectedUntilNanos = nowNanos + (baseMs << Math.min(ejections, DOUBLINGS_MAX)) * 1_000_000;
        ejections++;
    }
}
