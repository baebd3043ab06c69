package dev.store.api.discovery;

import java.util.List;
import java.util.random.RandomGenerator;

/** Chooses one of several instances. Guarded by the balancer. */
abstract class Strategy {
    /**
     * Says which there are from now on.
     *
     * @param candidates in order of name; it is not chosen from while there are none
     */
    abstract void chooseFrom(List<Backend> candidates);

    /**
     * Chooses.
     *
     * @param key key of the call; empty if it has none
     */
    abstract Backend choose(String key, long nowNanos);

    /** Hears of the begin of a call. */
    void began(Backend backend) {}

    /** Hears of the end of a call, perhaps at one that is no candidate any more. */
    void ended(Backend backend) {}

    static Strategy of(Balancing balancing, RandomGenerator random) {
        return switch (balancing) {
            case ROUND_ROBIN -> new RoundRobin(random);
            case RANDOM -> new Random(random);
            case WEIGHTED -> new Weighted(random);
            case LEAST_REQUESTS -> new OfTwo(random, false);
            case PEAK_EWMA -> new OfTwo(random, true);
            case CONSISTENT_HASH -> new ConsistentHash(random);
        };
    }

    private static final class RoundRobin extends Strategy {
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

    private static final class Random extends Strategy {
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

    private static final class Weighted extends Strategy {
        private final RandomGenerator random;
        private Shares<Backend> shares;

        Weighted(RandomGenerator random) {
            this.random = random;
            this.shares = new Shares<>(List.of(), backend -> 1, random);
        }

        @Override
        void chooseFrom(List<Backend> candidates) {
            shares = new Shares<>(candidates, backend -> backend.instance().weight(), random);
        }

        @Override
        Backend choose(String key, long nowNanos) {
            return shares.next();
        }
    }

    /** The better of two by chance (Mitzenmacher 2001): nearly as good as the best of all, without herds. */
    private static final class OfTwo extends Strategy {
        private final RandomGenerator random;
        private final boolean byLatency;
        private List<Backend> from = List.of();

        OfTwo(RandomGenerator random, boolean byLatency) {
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
            return (backend.underWay() + 1.0) / backend.instance().weight();
        }

        /** One that has not answered lately is tried by one call; until it answers it counts as no faster than the other. */
        private static double latency(Backend backend, Backend other, long nowNanos) {
            double latency = backend.latency(nowNanos);
            return 1 + (backend.owesAnswer(nowNanos) ? Math.max(latency, other.latency(nowNanos)) : latency);
        }
    }
}
