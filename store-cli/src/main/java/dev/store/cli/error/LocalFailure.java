package dev.store.cli.error;

/** An error that the CLI itself detects, with a hint and an exit code. */
public final class LocalFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String reason;
    private final String hint;
    private final int exitCode;

    /**
     * Creates an error.
     *
     * @param reason the error code in JSON output
     * @param message what went wrong
     * @param hint what to do next; may be empty
     */
    public LocalFailure(String reason, String message, String hint, int exitCode) {
        super(message, null, false, false);
        this.reason = reason;
        this.hint = hint;
        this.exitCode = exitCode;
    }

    /** The error of a restore, or of its dry run, that leaves out some of the data. */
    public static LocalFailure restoreIncomplete(String message, String hint) {
        return new LocalFailure("RESTORE_INCOMPLETE", message, hint, ExitCode.INCOMPLETE);
    }

    public String reason() {
        return reason;
    }

    public String hint() {
        return hint;
    }

    public int exitCode() {
        return exitCode;
    }
}
