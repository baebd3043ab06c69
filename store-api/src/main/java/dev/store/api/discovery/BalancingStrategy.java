package dev.store.api.discovery;

import java.util.List;
import java.util.random.RandomGenerator;

/** A load-balancing algorithm, which chooses one of several instances. Guarded by the balancer. */
abstract class BalancingStrategy {
    /**
     * Replaces the candidates.
     *
     * @param candidates sorted by name; {@link #choose} is not called while the list is empty
     */
    abstract void chooseFrom(List<Backend> candidates);

    /**
     * Chooses an instance.
     *
     * @param key the hash key of the call; empty if it has none
     */
    abstract Backend choose(String key, long nowNanos);

    /** Called when a call starts. */
    void began(Backend backend) {}

    /** Called when a call finishes. The instance may no longer be a candidate. */
    void ended(Backend backend) {}

    static BalancingStrategy of(Balancing balancing, RandomGenerator random) {
        return switch (balancing) {
            case ROUND_ROBIN -> new RoundRobin(random);
            case RANDOM -> new Random(random);
            case WEIGHTED -> new Weighted(random);
            case LEAST_REQUESTS -> new PowerOfTwoChoices(random, false);
            case PEAK_EWMA -> new PowerOfTwoChoices(random, true);
            case CONSISTENT_HASH -> new ConsistentHash(random);
        };
    }

    private static final class RoundRobin extends BalancingStrategy {
        private List<Backend> from = List.of();
        private long next;

        RoundRobin(RandomGenerator random) {
            // Processes that make one call each must not all call the first.
            next = random.nextInt(Integer.MAX_VALUE);
        }

        @Override
        void chooseFrom(List<Backend> candidates) {
            from = candidates;
        }

        @Override
        Backend choose(String key, long nowNanos) {
            return from.get((int) (next++ % from.size()));
        }
    }

    private static final class Random extends BalancingStrategy {
        private final RandomGenerator random;
        private List<Backend> from = List.of();

        Random(RandomGenerator random) {
            this.random = random;
        }

        @Override
        void chooseFrom(List<Backend> candidates) {
            from = candidates;
        }

        @Override
        Backend choose(String key, long nowNanos) {
            return from.get(random.nextInt(from.size()));
        }
    }

    private static final class Weighted extends BalancingStrategy {
        private final RandomGenerator random;
        private WeightedRoundRobin<Backend> shares;

        Weighted(RandomGenerator random) {
            this.random = random;
            this.shares = new WeightedRoundRobin<>(List.of(), backend -> 1, random);
        }

        @Override
        void chooseFrom(List<Backend> candidates) {
            shares = new WeightedRoundRobin<>(
                    candidates, backend -> backend.instance().weight(), random);
        }

        @Override
        Backend choose(String key, long nowNanos) {
            return shares.next();
        }
    }

    /**
     * Power of two choices (Mitzenmacher 2001): nearly as good as choosing the best instance, without herd behaviour.
     */
    private static final class PowerOfTwoChoices extends BalancingStrategy {
        private final RandomGenerator random;
        private final boolean byLatency;
        private List<Backend> from = List.of();

        PowerOfTwoChoices(RandomGenerator random, boolean byLatency) {
            this.random = random;
            this.byLatency = byLatency;
        }

        @Override
        void chooseFrom(List<Backend> candidates) {
            from = candidates;
        }

        @Override
        Backend choose(String key, long nowNanos) {
            int first = random.nextInt(from.size());
            if (from.size() == 1) {
                return from.get(0);
            }
            int second = random.nextInt(from.size() - 1);
            second += second >= first ? 1 : 0;
            Backend a = from.get(first);
            Backend b = from.get(second);
            double costOfA = load(a);
            double costOfB = load(b);
            if (byLatency) {
                costOfA *= latency(a, b, nowNanos);
                costOfB *= latency(b, a, nowNanos);
            }
            return costOfA <= costOfB ? a : b;
        }

        private static double load(Backend backend) {
            return (backend.inFlight() + 1.0) / backend.instance().weight();
        }

        /**
         * An instance without a recent latency sample gets one probe call. Until it responds, it counts as no faster
         * than the other.
         */
        private static double latency(Backend backend, Backend other, long nowNanos) {
            double latency = backend.latency(nowNanos);
            return 1 + (backend.awaitsLatencySample(nowNanos) ? Math.max(latency, other.latency(nowNanos)) : latency);
        }
    }
}
