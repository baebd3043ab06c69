package dev.store.server.core.grpc;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Since when the caller of a stream reads nothing. What it was sent last stays in memory for it alone, so it loses the stream if that
 * lasts while there is more to say.
 */
public final class Unread {
    private static final Duration WITHIN = Duration.ofMinutes(1);

    private final LongSupplier nanoClock;
    /** 0 while something can be written. */
    private volatile long since;

    public Unread(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** The connection takes more, or does not. */
    public void look(boolean takesMore) {
        if (takesMore) {
            since = 0;
        } else if (since == 0) {
            // Never 0, which says something else.
            since = nanoClock.getAsLong() | 1;
        }
    }

    /** Whether the stream is to end with {@link #refusal}. */
    public boolean isTooLong() {
        long from = since;
        return from != 0 && nanoClock.getAsLong() - from > WITHIN.toNanos();
    }

    /**
     * What a caller is told who does not read.
     *
     * @param next what to do instead
     */
    public static StoreException refusal(String stream, String next) {
        return new StoreException(
                ErrorCode.OVERLOADED,
                stream + ": nothing was read for " + WITHIN.toSeconds() + " s (expected: a caller who reads; " + next
                        + ")");
    }
}
