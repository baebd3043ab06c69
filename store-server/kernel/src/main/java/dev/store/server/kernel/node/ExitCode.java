package dev.store.server.kernel.node;

import dev.store.raft.ReplicaException;

/** The exit codes of the server process. docs/reference/diagnostics.md says what to do about each. */
public enum ExitCode {
    /** The node was stopped on request, or the command only printed something. */
    OK(0, "stopped on request"),
    /** The node could not start, for a reason that has no dedicated exit code. */
    FAILED(1, "could not start"),
    /** A flag, environment variable or configuration key is invalid. */
    BAD_SETTINGS(2, "invalid usage or configuration"),
    /** The JVM exits with the same code when the heap is full (-XX:+ExitOnOutOfMemoryError). */
    OUT_OF_MEMORY(3, "out of memory"),
    /** An address is in use or does not exist on this machine. */
    ADDRESS_UNAVAILABLE(4, "cannot listen on an address"),
    /**
     * The data directory belongs to another node, cluster or process, was written by a newer version, or is damaged.
     */
    DATA_REFUSED(5, "the data directory must not be used"),
    /** The data directory is not writable. */
    DATA_UNWRITABLE(6, "the data directory is read-only, full or owned by another user"),
    /** A snapshot was restored, but its secrets cannot be decrypted. The command line has the same code. */
    RESTORE_INCOMPLETE(9, "the restored secrets need another master key"),
    /** The node shut down because continuing could have lost or damaged data. */
    FATAL(70, "a fatal error; continuing would not have been safe"),
    /** The process was halted because the shutdown took longer than node.shutdown-timeout. */
    STOP_TIMEOUT(71, "the shutdown timed out");

    private final int code;
    private final String meaning;

    ExitCode(int code, String meaning) {
        this.code = code;
        this.meaning = meaning;
    }

    /**
     * Supervisors do not restart a node after {@link #DATA_REFUSED}, so that code is used only for permanent failures.
     */
    public static ExitCode of(ReplicaException failure) {
        return failure.isRetryable() ? FAILED : DATA_REFUSED;
    }

    public int code() {
        return code;
    }

    public String meaning() {
        return meaning;
    }
}
