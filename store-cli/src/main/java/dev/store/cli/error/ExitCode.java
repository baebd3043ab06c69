package dev.store.cli.error;

import dev.store.api.error.ErrorCode;

/** The exit codes of the {@code store} command, which docs/reference/cli.md documents. */
public final class ExitCode {
    public static final int OK = 0;

    /** The requested item was not found, or a condition is false. */
    public static final int NO = 1;

    /** The command line or one of its arguments is invalid. */
    public static final int USAGE = 2;

    /** The cluster is unavailable. Nothing was changed, and the same command may succeed later. */
    public static final int UNAVAILABLE = 3;

    /** It is unknown whether the write took effect. */
    public static final int UNKNOWN = 4;

    /**
     * The request conflicts with the cluster's state: for example, the item exists, the revision is compacted, or the
     * change is unsafe. Nothing was changed.
     */
    public static final int CONFLICT = 5;

    /** A local failure or an internal error. */
    public static final int FAILED = 6;

    /** The caller is not authenticated or lacks a permission. Nothing was changed. */
    public static final int DENIED = 7;

    /** A comparison or a dry run has found differences. Nothing was changed. */
    public static final int DIFFERENT = 8;

    /** A restore has left out some of the data, or a dry run has found that it would. */
    public static final int INCOMPLETE = 9;

    private ExitCode() {}

    /** Returns the exit code for an error code. */
    public static int of(ErrorCode code) {
        return switch (code) {
            case KEY_NOT_FOUND,
                    LEASE_NOT_FOUND,
                    WATCH_NOT_FOUND,
                    MEMBER_NOT_FOUND,
                    INSTANCE_NOT_FOUND,
                    CHECK_NOT_FOUND,
                    CONFIG_NOT_FOUND,
                    VERSION_NOT_FOUND,
                    SCHEMA_NOT_FOUND,
                    GRAY_NOT_FOUND,
                    REQUEST_NOT_FOUND,
                    REGION_NOT_FOUND,
                    LATCH_NOT_FOUND,
                    WAIT_TIMEOUT -> NO;
            case USER_NOT_FOUND, ROLE_NOT_FOUND, TOKEN_NOT_FOUND -> NO;
            case INVALID_ARGUMENT, DUPLICATE_KEY, TOO_LARGE, RESULT_TOO_LARGE, CONTENT_MALFORMED, SCHEMA_MALFORMED ->
                USAGE;
            case NO_LEADER,
                    NOT_READY,
                    OVERLOADED,
                    NO_SPACE,
                    MEMBERSHIP_BUSY,
                    LEARNER_NOT_READY,
                    REVISION_NOT_REACHED,
                    UNREACHABLE,
                    DEADLINE_EXCEEDED,
                    CONNECTION_LOST,
                    CANCELED,
                    LOGIN_SLOWED,
                    PROVIDER_UNAVAILABLE,
                    QUOTA_RATE,
                    STREAM_EXPIRED -> UNAVAILABLE;
            case OUTCOME_UNKNOWN, STALE_OPERATION -> UNKNOWN;
            case LEASE_EXISTS,
                    MEMBER_EXISTS,
                    SERVICE_IN_USE,
                    DUPLICATE_WATCH,
                    UNSAFE_MEMBERSHIP,
                    COMPACTED,
                    FUTURE_REVISION,
                    LOCK_NOT_HELD,
                    LOCK_LOST,
                    LOCK_MISMATCH,
                    LATCH_EXISTS,
                    ALREADY_APPLIED,
                    VERSION_CONFLICT,
                    SCHEMA_VIOLATED,
                    GRAY_ACTIVE,
                    REQUEST_CLOSED,
                    LAST_ADMINISTRATOR,
                    QUOTA_EXCEEDED,
                    PLACEHOLDER_UNRESOLVED -> CONFLICT;
            case USER_EXISTS, ROLE_EXISTS, TOKEN_EXISTS, LINK_FAILED, READ_ONLY_COPY, UNSAFE_CHANGE -> CONFLICT;
            case UNAUTHENTICATED, PERMISSION_DENIED, APPROVAL_REQUIRED -> DENIED;
            case UNIMPLEMENTED, INTERNAL, BACKUP_FAILED -> FAILED;
        };
    }
}
