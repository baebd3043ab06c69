package dev.store.cli.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import org.junit.jupiter.api.Test;

/** Tests which error is reported after several failed attempts. */
class FailedAttemptsTest {
    private static ErrorCode reportedAfter(Effect effect, ErrorCode... failures) {
        FailedAttempts attempts = new FailedAttempts(effect, 3, 2_000);
        for (ErrorCode failure : failures) {
            attempts.recordAndMayRetry(new StoreException(failure, failure.name()));
        }
        return attempts.summary().code();
    }

    @Test
    void aTimeoutDoesNotHideTheErrorResponseToARead() {
        assertThat(reportedAfter(Effect.READ, ErrorCode.NO_LEADER, ErrorCode.DEADLINE_EXCEEDED))
                .isEqualTo(ErrorCode.NO_LEADER);
        assertThat(reportedAfter(Effect.READ, ErrorCode.DEADLINE_EXCEEDED, ErrorCode.NO_LEADER))
                .isEqualTo(ErrorCode.NO_LEADER);
    }

    @Test
    void aTimeoutIsReportedIfNoMemberHasResponded() {
        assertThat(reportedAfter(Effect.READ, ErrorCode.DEADLINE_EXCEEDED, ErrorCode.UNREACHABLE))
                .isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    }

    @Test
    void aTimeoutLeavesTheOutcomeOfAWriteUnknown() {
        assertThat(reportedAfter(Effect.WRITE, ErrorCode.NO_LEADER, ErrorCode.DEADLINE_EXCEEDED))
                .isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    }

    @Test
    void aWriteIsNotRetriedAfterTheClusterMayHaveForgottenIt() {
        long hour = 3_600_000;
        FailedAttempts attempts = new FailedAttempts(Effect.IDEMPOTENT_WRITE, 3, 2 * hour);
        assertThat(attempts.beginAttempt(2 * hour)).isEqualTo(2 * hour);
        attempts.recordAndMayRetry(new StoreException(ErrorCode.UNREACHABLE, "refused"));
        assertThat(attempts.beginAttempt(hour)).isEqualTo(hour);
        attempts.recordAndMayRetry(new StoreException(ErrorCode.OUTCOME_UNKNOWN, "reset"));

        assertThat(attempts.beginAttempt(hour - 60_000)).isEqualTo(240_000);
        assertThat(attempts.hasTimeFor(attempts.beginAttempt(hour - 300_000), 0))
                .isFalse();
        assertThat(attempts.summary().code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    }
}
