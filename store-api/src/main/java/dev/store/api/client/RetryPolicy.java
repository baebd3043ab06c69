package dev.store.api.client;

import dev.store.api.error.ErrorCode;

/** The retry policy of a call: which errors may be followed by another attempt. */
enum RetryPolicy {
    /** For reads and other idempotent calls: retries every retryable error. */
    READ,
    /**
     * For writes with an operation id: retries every retryable error, even if the outcome is unknown. The members
     * deduplicate the retry and return the first response (RIFL, SOSP 2015).
     */
    EXACTLY_ONCE,
    /** For writes without an operation id: retries only errors that guarantee that nothing was changed. */
    ONCE,
    /** For requests to one specific member: never retries. */
    NEVER;

    boolean retries(ErrorCode code) {
        return switch (this) {
            case READ, EXACTLY_ONCE -> RetryTable.CALL.retries(code);
            case ONCE -> RetryTable.CALL.retries(code) && code.outcome() == ErrorCode.Outcome.DEFINITE;
            case NEVER -> false;
        };
    }

    /** Whether a timed-out attempt may be retried, so that an attempt can have a shorter timeout than the call. */
    boolean splitsTime() {
        return this == READ || this == EXACTLY_ONCE;
    }

    boolean mutates() {
        return this == EXACTLY_ONCE || this == ONCE;
    }
}
