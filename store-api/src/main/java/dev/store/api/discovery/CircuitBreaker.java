package dev.store.api.discovery;

import dev.store.api.v1.TrafficBreaker;
import dev.store.api.v1.TrafficRetry;

/**
 * The circuit breaker and retry budget of a service: counts this process's calls and retries in flight. Thread-safe.
 */
final class CircuitBreaker {
    private static final int DEFAULT_BUDGET_PERCENT = 20;

    /** The minimum retry budget, so that a rarely called service can retry too. */
    private static final int MIN_RETRIES = 3;

    private int calls;
    private int retries;

    /** Records the start of a call. Returns false instead if the limit is reached. */
    synchronized boolean begin(TrafficBreaker limits) {
        if (limits.getMaxRequests() > 0 && calls >= limits.getMaxRequests()) {
            return false;
        }
        calls++;
        return true;
    }

    synchronized void end() {
        calls--;
    }

    /** Records the start of a retry. Returns false instead if the budget is used up. */
    synchronized boolean beginRetry(TrafficBreaker limits, TrafficRetry rule) {
        int percent = rule.getBudgetPercent() == 0 ? DEFAULT_BUDGET_PERCENT : rule.getBudgetPercent();
        boolean within = retries < Math.max(MIN_RETRIES, calls * percent / 100);
        if (!within || (limits.getMaxRetries() > 0 && retries >= limits.getMaxRetries())) {
            return false;
        }
        retries++;
        return true;
    }

    synchronized void endRetry() {
        retries--;
    }
}
