package dev.store.cli.command;

import dev.store.api.text.TimeText;
import java.time.Duration;

/** Parses durations in command-line arguments. */
public final class Durations {
    private Durations() {}

    /**
     * Parses a duration such as {@code 500ms}, {@code 5s} or {@code 1h30m} into milliseconds. A bare number means
     * seconds.
     *
     * @param name the argument's name, for the error message
     */
    public static long parseMillis(String name, String text) {
        Duration duration = TimeText.parseSeconds(text);
        if (duration == null) {
            throw new IllegalArgumentException(name + ": \"" + text + "\" (expected: " + TimeText.EXPECTED + ")");
        }
        return duration.toMillis();
    }
}
