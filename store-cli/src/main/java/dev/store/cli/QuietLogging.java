package dev.store.cli;

/**
 * An empty {@code java.util.logging} configuration, selected by {@code -Djava.util.logging.config.class}. No
 * configuration file is read and no handler is created, so the log output of libraries is discarded. The command itself
 * reports the errors that matter to the user.
 */
public final class QuietLogging {
    /** Called by the JVM's log manager. */
    public QuietLogging() {}
}
