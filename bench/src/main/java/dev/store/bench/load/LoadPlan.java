package dev.store.bench.load;

import java.time.Duration;

/**
 * The concurrency, rate and duration of a run.
 *
 * @param clients the number of logical clients, each with one operation in flight
 * @param rate the operations per second, started on a fixed schedule (open loop); 0 means that each client starts its
 *     next operation when the previous one has completed (closed loop)
 * @param warmUp the length of the warm-up
 * @param measured the length of the measurement interval
 * @param cold the part of the warm-up that is reported as the cold start
 */
public record LoadPlan(int clients, double rate, Duration warmUp, Duration measured, Duration cold) {
    public LoadPlan {
        if (clients < 1) {
            throw new IllegalArgumentException("clients: " + clients + " (expected: at least 1)");
        }
        if (rate < 0) {
            throw new IllegalArgumentException("rate: " + rate + " (expected: at least 0)");
        }
        if (measured.isNegative() || measured.isZero()) {
            throw new IllegalArgumentException("seconds: " + measured.toSeconds() + " (expected: at least 1)");
        }
        if (cold.compareTo(warmUp) > 0) {
            throw new IllegalArgumentException(
                    "warm-up: " + warmUp.toSeconds() + " s (expected: at least " + cold.toSeconds() + " s)");
        }
    }
}
