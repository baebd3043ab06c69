package dev.store.seeds;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** Checks a property on edge cases and on seeded random inputs. A failure names the seed and the input. */
public final class Cases {
    private static final long FIXED_SEED = 18;

    private Cases() {}

    /** Checks the property on each edge case, and then on {@code count} generated inputs. */
    public static <T> void check(
            int count, List<T> edges, Function<Random, T> generator, ThrowingConsumer<T> property) {
        long seed = Long.getLong(RandomSeed.PROPERTY, FIXED_SEED);
        Random random = new Random(seed);
        for (int i = 0; i < edges.size() + count; i++) {
            T input = i < edges.size() ? edges.get(i) : generator.apply(random);
            try {
                property.accept(input);
            } catch (Throwable failure) {
                String shown = Arrays.deepToString(new Object[] {input});
                throw new AssertionError("-Dstore.seed=" + seed + ", input " + shown + ": " + failure, failure);
            }
        }
    }

    /** Runs a scenario that draws its own steps {@code count} times. The input of each run is its generator's seed. */
    public static void run(int count, ThrowingConsumer<Random> scenario) {
        check(count, List.<Long>of(), Random::nextLong, seed -> scenario.accept(new Random(seed)));
    }

    /** Draws one of the values. */
    public static <T> T oneOf(Random random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    /** Draws a list of at most {@code maxSize} elements. Short lists are more likely, as they get further in a parser. */
    public static <T> List<T> listOf(Random random, int maxSize, Supplier<T> element) {
        int size = random.nextInt(1 + (random.nextBoolean() ? maxSize : Math.min(maxSize, 6)));
        List<T> list = new ArrayList<>();
        while (list.size() < size) {
            list.add(element.get());
        }
        return list;
    }
}
