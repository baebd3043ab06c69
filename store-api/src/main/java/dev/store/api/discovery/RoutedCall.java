package dev.store.api.discovery;

import dev.store.api.client.Backoff;
import dev.store.api.v1.TrafficBreaker;
import dev.store.api.v1.TrafficRetry;
import dev.store.api.v1.TrafficRules;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Runs a call with the retries and timeouts of a traffic policy. Used by one thread. */
final class RoutedCall<T> {
    private final TrafficRules rules;
    private final TrafficBreaker limits;
    private final CircuitBreaker inFlight;
    private final LongSupplier nanoClock;
    private final RetryRule retry;
    private final Backoff pauses;
    private final int most;
    private final long deadlineNanos;
    private ServiceBalancer.@Nullable Pick last;
    private int status;

    RoutedCall(TrafficRules rules, TrafficBreaker limits, CircuitBreaker inFlight, LongSupplier nanoClock) {
        TrafficRetry rule = rules.getRetry();
        this.rules = rules;
        this.limits = limits;
        this.inFlight = inFlight;
        this.nanoClock = nanoClock;
        this.retry = new RetryRule(rule);
        this.pauses = RetryRule.pauses(rule);
        this.most = rules.hasRetry() ? Math.max(1, rule.getAttempts()) : 1;
        this.deadlineNanos = nanoClock.getAsLong() + rules.getTimeoutMs() * 1_000_000;
    }

    /**
     * Makes the call.
     *
     * @param choose chooses an instance, if possible a different one from that of the given previous attempt
     */
    T make(AttemptedCall<T> call, Function<ServiceBalancer.@Nullable Pick, ServiceBalancer.Pick> choose)
            throws Exception {
        for (int number = 1; ; number++) {
            status = 0;
            try {
                T response = attempt(number, call, choose);
                if (number >= most || !retry.shouldRetry(status) || !mayRepeat(number)) {
                    return response;
                }
            } catch (Exception e) {
                if (number >= most || !retry.shouldRetry(e) || !mayRepeat(number)) {
                    throw e;
                }
            }
        }
    }

    private T attempt(
            int number, AttemptedCall<T> call, Function<ServiceBalancer.@Nullable Pick, ServiceBalancer.Pick> choose)
            throws Exception {
        try {
            ServiceBalancer.Pick pick = choose.apply(last);
            last = pick;
            try {
                Attempt attempt = new Attempt(pick.instance(), number, timeout());
                T response = call.make(attempt);
                status = attempt.status();
                if (status < 500) {
                    pick.succeeded();
                }
                return response;
            } finally {
                // Does nothing if success was already reported.
                pick.failed();
            }
        } finally {
            if (number > 1) {
                inFlight.endRetry();
            }
        }
    }

    /** Sleeps for the backoff delay. Returns false if the timeout or the retry budget allows no further attempt. */
    private boolean mayRepeat(int number) {
        long pause = pauses.pauseNanos(number - 1);
        if (rules.getTimeoutMs() > 0 && leftNanos() <= pause) {
            return false;
        }
        if (!inFlight.beginRetry(limits, rules.getRetry())) {
            return false;
        }
        try {
            Thread.sleep(Duration.ofNanos(pause).toMillis(), (int) (pause % 1_000_000));
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            inFlight.endRetry();
            return false;
        }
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
}
