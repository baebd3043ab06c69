package dev.store.compat.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares results of Store with those of a real server. It collects all mismatches, and {@link #close} fails the test if there is
 * one, so that a run reports everything that differs. Thread-safe.
 */
public final class Comparison implements AutoCloseable {
    private static final int SHOWN_PROBLEMS = 40;
    private static final int SHOWN_CHARACTERS = 1_500;

    private final String protocol;
    private final Set<String> listed;
    private final List<String> problems = new ArrayList<>();
    private int equal;
    private int known;

    private Comparison(String protocol) {
        this.protocol = protocol;
        this.listed = Difference.of(protocol).stream().map(Difference::id).collect(Collectors.toSet());
    }

    /** Starts a comparison for an interface, named as in the first column of {@code differences.txt}. */
    public static Comparison of(String protocol) {
        return new Comparison(protocol);
    }

    /** Requires equal results, and returns whether they are equal. */
    public synchronized boolean same(String step, @Nullable Object real, @Nullable Object store) {
        if (Objects.equals(real, store)) {
            equal++;
            return true;
        }
        problems.add(describe(step, real, store));
        return false;
    }

    /** Requires different results, as the entry {@code id} of the list says. An entry that no longer applies fails the test. */
    public synchronized void differs(String id, String step, @Nullable Object real, @Nullable Object store) {
        if (!listed.contains(id)) {
            problems.add(describe(step + ": " + id + " is not in " + Difference.LIST, real, store));
        } else if (Objects.equals(real, store)) {
            problems.add(describe(step + ": the results are equal; remove " + id + " from the list", real, store));
        } else {
            known++;
        }
    }

    @Override
    public synchronized void close() {
        System.out.printf(
                "%s: %d results equal, %d listed differences, %d unexpected%n",
                protocol, equal, known, problems.size());
        if (!problems.isEmpty()) {
            throw new AssertionError(problems.size() + " unexpected results with -Dstore.seed=" + FuzzSettings.seed()
                    + ":\n" + problems.stream().limit(SHOWN_PROBLEMS).collect(Collectors.joining("\n")));
        }
        assertThat(equal + known).as("compared results").isPositive();
    }

    private static String describe(String step, @Nullable Object real, @Nullable Object store) {
        return shorten(step) + "\n  real:  " + shorten(real) + "\n  Store: " + shorten(store);
    }

    private static String shorten(@Nullable Object value) {
        String text = String.valueOf(value);
        return text.length() <= SHOWN_CHARACTERS ? text : text.substring(0, SHOWN_CHARACTERS) + "...";
    }
}
