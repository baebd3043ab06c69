package dev.store.api.discovery;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Weighted consistent hashing with bounded loads.
 *
 * <p>An instance has one point on a ring for each unit of its weight, but at least 100, which spreads keys evenly, and at most
 * 1,000, which bounds memory. Each point carries an equal part of the weight. A key goes to the following point whose distance,
 * divided by that part, is smallest. An instance's distance does not depend on other instances, so adding, removing or
 * reweighting one moves only keys to or from that instance. For weights from 100 to 1,000 every point carries 1 and the key goes
 * to the next point, as in all earlier versions of the client.
 *
 * <p>An instance is skipped while it has 1.25 times its share of the calls in flight (Mirrokni, Thorup, Zadimoghaddam 2016).
 */
final class ConsistentHash extends BalancingStrategy {
    private static final int POINTS_MIN = 100;
    private static final int POINTS_MAX = 1_000;
    private static final double LOAD_BOUND = 1.25;

    private final RandomGenerator random;
    private final TreeMap<Long, String> ring = new TreeMap<>();
    private Map<String, Backend> byName = Map.of();
    private Map<String, Integer> weights = Map.of();
    private long totalWeight;
    private double maxPointWeight;

    /** The calls in flight at all candidates. Adding them up for each choice would be slow with thousands of instances. */
    private long inFlight;

    ConsistentHash(RandomGenerator random) {
        this.random = random;
    }

    @Override
    void chooseFrom(List<Backend> candidates) {
        byName = new TreeMap<>();
        totalWeight = 0;
        inFlight = 0;
        Map<String, Integer> now = new TreeMap<>();
        for (Backend backend : candidates) {
            byName.put(backend.instance().name(), backend);
            now.put(backend.instance().name(), backend.instance().weight());
            totalWeight += backend.instance().weight();
            inFlight += backend.inFlight();
        }
        if (!now.equals(weights)) {
            build(now);
        }
    }

    @Override
    void began(Backend backend) {
        inFlight++;
    }

    @Override
    void ended(Backend backend) {
        if (byName.get(backend.instance().name()) == backend) {
            inFlight--;
        }
    }

    @Override
    Backend choose(String key, long nowNanos) {
        long hash = key.isEmpty() ? random.nextLong() : Hashing.hash(key);
        // The load bounds add up to more than the calls in flight, so the search always finds an instance with room.
        Backend best = byName.values().iterator().next();
        double bestScore = Double.POSITIVE_INFINITY;
        for (Map<Long, String> arc : List.of(ring.tailMap(hash), ring.headMap(hash))) {
            for (Map.Entry<Long, String> point : arc.entrySet()) {
                // Halved, so that the unsigned distance fits a long.
                double distance = (double) ((point.getKey() - hash) >>> 1);
                if (distance / maxPointWeight >= bestScore) {
                    return best;
                }
                Backend backend = byName.get(point.getValue());
                if (backend != null && hasRoom(backend)) {
                    double score = distance / pointWeight(backend.instance().weight());
                    if (score < bestScore) {
                        best = backend;
                        bestScore = score;
                    }
                }
            }
        }
        return best;
    }

    private boolean hasRoom(Backend backend) {
        double share = (double) backend.instance().weight() / totalWeight;
        return backend.inFlight() + 1 <= Math.ceil(LOAD_BOUND * (inFlight + 1) * share);
    }

    private void build(Map<String, Integer> now) {
        ring.clear();
        maxPointWeight = 0;
        now.forEach((name, weight) -> {
            for (int i = 0; i < points(weight); i++) {
                ring.put(Hashing.hash(name + "#" + i), name);
            }
            maxPointWeight = Math.max(maxPointWeight, pointWeight(weight));
        });
        weights = now;
    }

    private static int points(int weight) {
        return Math.min(POINTS_MAX, Math.max(POINTS_MIN, weight));
    }

    private static double pointWeight(int weight) {
        return (double) weight / points(weight);
    }
}
