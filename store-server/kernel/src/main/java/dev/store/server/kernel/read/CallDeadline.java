package dev.store.server.kernel.read;

import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The time budget of the current call: its deadline minus a margin for sending the response. An error that arrives
 * after the deadline is useless. The client would have to treat the outcome of a write as unknown, when in fact there
 * was no leader and nothing was written.
 */
public final class CallDeadline {
    private static final Duration FOREVER = Duration.ofDays(1);

    /** The largest margin that is reserved for sending the response. */
    private static final long MAX_MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private CallDeadline() {}

    /** The remaining time, or a very long time if the call has no deadline. */
    public static Duration remaining() {
        return remaining(FOREVER);
    }

    /** The remaining time, or the given default if the call has no deadline. */
    public static Duration remaining(Duration otherwise) {
        Deadline deadline = Context.current().getDeadline();
        return deadline == null ? otherwise : minusResponseMargin(deadline.timeRemaining(TimeUnit.NANOSECONDS));
    }

    static Duration minusResponseMargin(long remainingNanos) {
        return Duration.ofNanos(Math.max(1, remainingNanos - Math.min(MAX_MARGIN_NANOS, remainingNanos / 8)));
    }
}
