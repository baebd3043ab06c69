package dev.store.cli.command;

/**
 * Options that can be parsed without picocli, which takes longer to start than the request itself.
 *
 * <p>Each method returns whether it recognized the option and could parse its value. If not, picocli parses the whole
 * command line and reports any error, so implementations never report errors.
 */
public interface FastOptions {
    /** Sets an option that takes no value. */
    default boolean flag(String option) {
        return false;
    }

    /** Sets an option that takes a value. */
    default boolean value(String option, String value) {
        return false;
    }

    /** Sets a positional parameter. The first has index 0. */
    default boolean parameter(int index, String value) {
        return false;
    }

    /** Returns whether all required parameters are set. */
    default boolean complete() {
        return true;
    }
}
