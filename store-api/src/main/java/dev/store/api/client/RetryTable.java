package dev.store.api.client;

import dev.store.api.Internal;
import dev.store.api.error.ErrorCode;

/** Internal: what the client does after each error. The constants are the columns of {@code clients/cases/retries.tsv}. */
@Internal
public enum RetryTable {
    /** A call, or a watch that has not yet delivered its initial state. */
    CALL,
    /** An established watch, observer or wait for a lock. */
    WATCH,
    /** A subscription to a service, a traffic policy or configuration. */
    SUBSCRIPTION;

    /** The reaction to an error. */
    public enum Action {
        /** Try again, on another connection. */
        MOVE,
        /** Try again after a delay. */
        RETRY,
        /** Try again if the credential has been replaced, and otherwise fail. */
        RENEWED,
        /** Like RETRY, but fail if the credential can never be replaced. */
        WAIT,
        /** Return the error, or end the stream with it. */
        FAIL
    }

    /** Returns the reaction to an error. */
    public Action after(ErrorCode code) {
        return switch (code) {
            case UNREACHABLE,
                    CONNECTION_LOST,
                    DEADLINE_EXCEEDED,
                    OUTCOME_UNKNOWN,
                    NO_LEADER,
                    NOT_READY,
                    REVISION_NOT_REACHED,
                    OVERLOADED -> Action.MOVE;
            case QUOTA_RATE, LOGIN_SLOWED, MEMBERSHIP_BUSY, LEARNER_NOT_READY -> Action.RETRY;
            case UNAUTHENTICATED -> this == CALL ? Action.RENEWED : Action.WAIT;
            case INTERNAL, CANCELED, PROVIDER_UNAVAILABLE -> this == CALL ? Action.FAIL : Action.RETRY;
            case PERMISSION_DENIED, QUOTA_EXCEEDED -> this == SUBSCRIPTION ? Action.RETRY : Action.FAIL;
            default -> Action.FAIL;
        };
    }

    /** Whether an error is followed by another attempt, whatever the credential is. */
    public boolean retries(ErrorCode code) {
        Action action = after(code);
        return action == Action.MOVE || action == Action.RETRY;
    }
}
