package dev.store.jepsen.nemesis;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Records the exact times at which a fault was injected, on the clock of the history. The nemesis operation itself is
 * too coarse: it includes preparation, such as finding the leader, and recovery. Not thread-safe.
 */
final class FaultTimes {
    /** The history field for the time just before the first signal or partition. */
    static final String INJECTION_START = "struck";
    /** The history field for the time after which no affected node can have responded. */
    static final String INJECTION_END = "harmed";

    private static final long NEVER = -1;

    private final LongSupplier clock;
    private long injectionStart = NEVER;
    private long injectionEnd = NEVER;
    private final Map<String, Object> marks = new HashMap<>();

    FaultTimes(LongSupplier clock) {
        this.clock = clock;
    }

    /** Resets the times for a new fault. */
    void clear() {
        injectionStart = NEVER;
        injectionEnd = NEVER;
        marks.clear();
    }

    /** Records the current time under a name, for an event that checkers need to know. */
    void mark(String name) {
        marks.put(name, clock.getAsLong());
    }

    /** Runs the action that injects the fault, and records its start and end. */
    void during(Runnable action) {
        injectionStart = clock.getAsLong();
        action.run();
        injectionEnd = clock.getAsLong();
    }

    /** The recorded times as history fields. Empty if the fault recorded none. */
    Map<String, Object> fields() {
        Map<String, Object> fields = new HashMap<>(marks);
        if (injectionEnd != NEVER) {
            fields.put(INJECTION_START, injectionStart);
            fields.put(INJECTION_END, injectionEnd);
        }
        return fields;
    }
}
