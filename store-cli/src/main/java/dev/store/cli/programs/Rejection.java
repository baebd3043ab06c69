package dev.store.cli.programs;

import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;

/**
 * The reason why the current values could not be applied. The rollout status is visible without the permission to reveal
 * secrets, so the reason has two parts: a summary that never quotes a value, and details that may.
 */
final class Rejection extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String summary;
    private final String details;
    private final int exitCode;

    Rejection(String summary, String details) {
        this(summary, details, ExitCode.FAILED);
    }

    Rejection(String summary, String details, int exitCode) {
        super(details.isBlank() ? summary : summary + ": " + details.strip(), null, false, false);
        this.summary = summary;
        this.details = details;
        this.exitCode = exitCode;
    }

    /** The summary and the details. */
    String text() {
        return String.valueOf(getMessage());
    }

    /** The text for the rollout status. */
    String published(boolean secret) {
        return secret && !summary.equals(text())
                ? summary + " (a secret may be involved, so only the instance's own log has the details)"
                : text();
    }

    /** Returns this rejection with a remark after its summary. */
    Rejection and(String remark) {
        return new Rejection(summary + "; " + remark, details, exitCode);
    }

    int exitCode() {
        return exitCode;
    }

    /** The error with which a command exits. */
    LocalFailure asFailure() {
        return exitCode == ExitCode.DENIED
                ? new LocalFailure(
                        "PERMISSION_DENIED", text(), "`store whoami` shows your identity and permissions.", exitCode)
                : new LocalFailure("NOT_APPLIED", text(), "", exitCode);
    }
}
