package dev.store.server.core.grpc;

import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * How long the present call may take so that its caller still hears what was wrong. An answer that comes after the deadline
 * is none: the caller would not know whether a change took effect, where the truth is that there was no leader to ask.
 */
public final class CallTime {
    private static final Duration FOREVER = Duration.ofDays(1);

    /** Longest time that is set aside for the way back. */
    private static final long MOST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private CallTime() {}

    /** The time left; very long for a call without a deadline. */
    public static Duration left() {
        return left(FOREVER);
    }

    /** The time left, or another one for a call without a deadline. */
    public static Duration left(Duration otherwise) {
        Deadline deadline = Context.current().getDeadline();
        return deadline == null ? otherwise : answerable(deadline.timeRemaining(TimeUnit.NANOSECONDS));
    }

    static Duration answerable(long remainingNanos) {
        return Duration.ofNanos(Math.max(1, remainingNanos - Math.min(MOST_NANOS, remainingNanos / 8)));
    }
}
