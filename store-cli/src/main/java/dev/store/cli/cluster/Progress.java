package dev.store.cli.cluster;

/** Receives the progress messages of a long-running command. */
interface Progress {
    /** Prints a permanent line about a completed step. */
    void line(String text);

    /** Shows a transient status line, which the next message replaces. */
    void status(String text);
}
