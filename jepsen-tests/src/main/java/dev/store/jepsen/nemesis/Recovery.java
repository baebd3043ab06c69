package dev.store.jepsen.nemesis;

import java.util.Arrays;
import java.util.Optional;

/**
 * How a node recovered from corrupted files.
 *
 * <p>Summaries find these phrases in the fault logs of stored runs, so changing a phrase breaks the counts of a resumed
 * series.
 */
public enum Recovery {
    /** The node started and could read all of its data. */
    BY_ITSELF("back by itself"),
    /** The node reported that it cannot use its data, and exited. */
    STOPPED("stopped with"),
    /** The node started, but a file that it does not read at start-up is corrupted. Only in stored runs: this is now a violation. */
    UNREADABLE("serves, but cannot read all that it has");

    private final String phrase;

    Recovery(String phrase) {
        this.phrase = phrase;
    }

    /** The phrase that identifies this result in the fault log. */
    String phrase() {
        return phrase;
    }

    /** Parses a line of the fault log. Returns empty if the line does not describe a recovery. */
    public static Optional<Recovery> in(String line) {
        return Arrays.stream(values())
                .filter(recovery -> line.contains(recovery.phrase))
                .findFirst();
    }
}
