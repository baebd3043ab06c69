package dev.store.jepsen.run;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Measures the duration of each phase of a run, to show the overhead around the workload. Not thread-safe. */
final class PhaseTimer {
    private final Map<String, Long> millis = new LinkedHashMap<>();
    private final long start = System.nanoTime();
    private long last = start;

    /** Finishes the named phase and starts the next. */
    void end(String part) {
        long now = System.nanoTime();
        millis.merge(part, TimeUnit.NANOSECONDS.toMillis(now - last), Long::sum);
        last = now;
    }

    /** The milliseconds of each phase, in order. */
    Map<String, Long> millis() {
        return Collections.unmodifiableMap(new LinkedHashMap<>(millis));
    }

    long seconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
    }

    static String format(Map<String, Long> millis) {
        return millis.entrySet().stream()
                .map(part -> String.format(Locale.ROOT, "%s %.1f s", part.getKey(), part.getValue() / 1e3))
                .collect(Collectors.joining(", "));
    }
}
