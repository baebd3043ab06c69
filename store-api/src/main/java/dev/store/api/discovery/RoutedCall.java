package dev.store.api.discovery;

import dev.store.api.Internal;
import dev.store.api.v1.TrafficBreaker;
import dev.store.api.v1.TrafficRules;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of one call. A request that was not sent goes to another instance at once, and any other is repeated only as the traffic
 * policy says. One thread at a time uses it, but any may close it.
 */
@Internal
public final class RoutedCall implements AutoCloseable {
    /** Each failed connection can take the caller's whole connection timeout. */
    private static final int MAX_REFUSALS = 10;

    private static final int PROBE_MILLIS = 1_000;

    /** Chooses the instances. */
    interface Picker {
        /**
         * Chooses the instance of an attempt.
         *
         * @param before the instance of the previous attempt, if that was sent
         * @param refused the instances to which the call could not connect
         */
        ServiceBalancer.Pick pick(@Nullable Backend before, Set<Backend> refused);
    }

    private final TrafficRules rules;
    private final TrafficBreaker limits;
    private final CircuitBreaker inFlight;
    private final LongSupplier nanoClock;
    private final Picker picker;
    private final RetryRule retry;
    private final long deadlineNanos;
    private final Set<Backend> refused = new HashSet<>();
    private final AtomicBoolean retrying = new AtomicBoolean();
    private final AtomicBoolean closed = new AtomicBoolean();
    private ServiceBalancer.@Nullable Pick last;

    /** The retries that the policy has allowed. */
    private int retries;

    /** The call must already count in {@code inFlight}. */
    RoutedCall(
            TrafficRules rules,
            String method,
            TrafficBreaker limits,
            CircuitBreaker inFlight,
            LongSupplier nanoClock,
            Picker picker) {
        this.rules = rules;
        this.limits = limits;
        this.inFlight = inFlight;
        this.nanoClock = nanoClock;
        this.picker = picker;
        this.retry = new RetryRule(rules.getRetry(), method);
        this.deadlineNanos = nanoClock.getAsLong() + rules.getTimeoutMs() * 1_000_000;
    }

    /** Chooses the instance for the next attempt. The caller reports its outcome to the result. */
    public ServiceBalancer.Pick pick() {
        Backend before = last == null || refused.contains(last.backend()) ? null : last.backend();
        ServiceBalancer.Pick pick = picker.pick(before, refused);
        last = pick;
        return pick;
    }

    /** The pause before another attempt after a response with this HTTP status; empty if the response is final. */
    public Optional<Duration> retryAfter(int status) {
        return byPolicy(retry.shouldRetry(status));
    }

    /** The pause before another attempt after a failure; empty if the failure is final. It may block for a second. */
    public Optional<Duration> retryAfter(Throwable failure) {
        ServiceBalancer.Pick pick = last;
        if (pick != null && RetryRule.isUnsent(failure)) {
            if (acceptsConnections(pick.instance())) {
                pick.place().reached(pick.backend());
                return byPolicy(retry.shouldRetryBroken());
            }
            refused.add(pick.backend());
            if (refused.size() < MAX_REFUSALS
                    && hasTime(0)
                    && pick.place().other(refused).isPresent()) {
                return Optional.of(Duration.ZERO);
            }
        }
        return byPolicy(retry.shouldRetry(failure));
    }

    /** If so, the failed connection was another one, for example after a redirect, and the request may have had its effect. */
    private static boolean acceptsConnections(ServiceInstance instance) {
        if (!instance.hasPort("")) {
            return false;
        }
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(instance.address(), instance.port()), PROBE_MILLIS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private Optional<Duration> byPolicy(boolean retried) {
        endRetry();
        if (!retried || retries + 1 >= rules.getRetry().getAttempts()) {
            return Optional.empty();
        }
        long pause = RetryRule.pauses(rules.getRetry()).pauseNanos(retries++);
        if (!hasTime(pause) || !inFlight.beginRetry(limits, rules.getRetry())) {
            return Optional.empty();
        }
        retrying.set(true);
        if (closed.get()) {
            endRetry();
        }
        return Optional.of(Duration.ofNanos(pause));
    }

    private void endRetry() {
        if (retrying.getAndSet(false)) {
            inFlight.endRetry();
        }
    }

    /** Makes all attempts on this thread. */
    <T> T make(AttemptedCall<T> call) throws Exception {
        for (int number = 1; ; number++) {
            ServiceBalancer.Pick pick = pick();
            Attempt attempt = new Attempt(pick.instance(), number, timeout());
            try {
                T response = call.make(attempt);
                if (attempt.status() < 500) {
                    pick.succeeded();
                }
                pick.failed();
                if (!sleep(retryAfter(attempt.status()))) {
                    return response;
                }
            } catch (Exception e) {
                pick.failed(e);
                if (!sleep(retryAfter(e))) {
                    throw e;
                }
            } finally {
                // Only the first outcome counts.
                pick.failed();
            }
        }
    }

    /** Returns whether there is a pause, and the thread has slept through it. */
    public static boolean sleep(Optional<Duration> pause) {
        try {
            if (pause.isPresent()) {
                Thread.sleep(pause.get());
            }
            return pause.isPresent();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private boolean hasTime(long pauseNanos) {
        return rules.getTimeoutMs() == 0 || leftNanos() > pauseNanos;
    }

    private long leftNanos() {
        return deadlineNanos - nanoClock.getAsLong();
    }

    private Optional<Duration> timeout() {
        long each = rules.getRetry().getPerTryTimeoutMs() * 1_000_000;
        if (rules.getTimeoutMs() == 0) {
            return each == 0 ? Optional.empty() : Optional.of(Duration.ofNanos(each));
        }
        long left = Math.max(1_000_000, leftNanos());
        return Optional.of(Duration.ofNanos(each == 0 ? left : Math.min(each, left)));
    }

    /** Ends the call, which then no longer counts against the policy's limits. */
    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            endRetry();
            inFlight.end();
        }
    }
}
