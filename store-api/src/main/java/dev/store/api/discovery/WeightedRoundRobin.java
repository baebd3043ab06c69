package dev.store.api.discovery;

import java.util.Collection;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;

/**
 * Smooth weighted round robin by earliest-deadline-first scheduling: the period of each element is inversely
 * proportional to its weight. The initial phases are random, so that clients that start together are not synchronized.
 * Not thread-safe.
 */
final class WeightedRoundRobin<T> {
    private record Turn<T>(double due, double period, T of) {}

    private final PriorityQueue<Turn<T>> turns = new PriorityQueue<>(Comparator.comparingDouble(Turn::due));

    /**
     * Creates the schedule.
     *
     * @param all at least one element
     */
    WeightedRoundRobin(Collection<T> all, ToIntFunction<T> weight, RandomGenerator random) {
        for (T one : all) {
            double period = 1.0 / Math.max(1, weight.applyAsInt(one));
            turns.add(new Turn<>(period * random.nextDouble(), period, one));
        }
    }

    T next() {
        Turn<T> turn = turns.remove();
        turns.add(new Turn<>(turn.due + turn.period, turn.period, turn.of));
        return turn.of;
    }
}
