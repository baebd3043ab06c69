package dev.store.bench.compare;

import java.util.List;
import java.util.Locale;

/**
 * The median and range of some values.
 *
 * @param median the middle value, or the mean of the two middle values
 */
public record MedianRange(double median, double min, double max) {
    /** Summarizes a non-empty list. */
    public static MedianRange of(List<Double> numbers) {
        if (numbers.isEmpty()) {
            throw new IllegalArgumentException("no numbers (expected: at least one)");
        }
        List<Double> sorted = numbers.stream().sorted().toList();
        int count = sorted.size();
        return new MedianRange(
                (sorted.get((count - 1) / 2) + sorted.get(count / 2)) / 2, sorted.get(0), sorted.get(count - 1));
    }

    /** Formats the median as a factor, followed by the range if the values differ. */
    String asFactor() {
        return min == max
                ? String.format(Locale.ROOT, "%s×", shorten(median))
                : String.format(Locale.ROOT, "%s× (%s–%s)", shorten(median), shorten(min), shorten(max));
    }

    /** Formats a number with about three significant digits. */
    public static String shorten(double number) {
        if (number >= 100) {
            return String.format(Locale.ROOT, "%,.0f", number);
        }
        return String.format(Locale.ROOT, number >= 10 ? "%.1f" : "%.2f", number);
    }
}
