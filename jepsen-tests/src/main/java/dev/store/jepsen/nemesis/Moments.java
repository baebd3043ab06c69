package dev.store.jepsen.nemesis;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Records the exact times at which a fault was injected, on the clock of the history. The nemesis operation itself is
 * too coarse: it includes preparation, such as finding the leader, and recovery. Not thread-safe.
 */
final class Moments {
    /** The history field for the time just before the first signal or partition. */
    static final String STRUCK = "struck";
    /** The history field for the time after which no affected node can have responded. */
    static final String HARMED = "harmed";

    private static final long NEVER = -1;

    private final LongSupplier clock;
    private long struck = NEVER;
    private long harmed = NEVER;
    private final Map<String, Object> marks = new HashMap<>();

    Moments(LongSupplier clock) {
        this.clock = clock;
    }

    /** Resets the times for a new fault. */
    void clear() {
        struck = NEVER;
        harmed = NEVER;
        marks.clear();
    }

    /** Records the current time under a name, for an event that checkers need to know. */
    void mark(String name) {
        marks.put(name, clock.getAsLong());
    }

    /** Runs the action that injects the fault, and records its start and end. */
    void during(Runnable action) {
        struck = clock.getAsLong();
        action.run();
        harmed = clock.getAsLong();
    }

    /** The recorded times as history fields. Empty if the fault recorded none. */
    Map<String, Object> facts() {
        Map<String, Object> facts = new HashMap<>(marks);
        if (harmed != NEVER) {
            facts.put(STRUCK, struck);
            facts.put(HARMED, harmed);
        }
        return facts;
    }
}
