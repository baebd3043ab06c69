package dev.store.server.core.grpc;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Detects a slow consumer: a client that has stopped reading its stream. The last responses stay in memory for that
 * client alone, so the stream is closed if it stays blocked too long while more data is pending.
 */
public final class Unread {
    private static final Duration WITHIN = Duration.ofMinutes(1);

    private final LongSupplier nanoClock;
    /** When the stream became blocked; 0 while it is writable. */
    private volatile long since;

    public Unread(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Records whether the connection is writable. */
    public void look(boolean takesMore) {
        if (takesMore) {
            since = 0;
        } else if (since == 0) {
            // Avoid 0, which means writable.
            since = nanoClock.getAsLong() | 1;
        }
    }

    /** Whether the stream has been blocked too long, and must be closed with {@link #refusal}. */
    public boolean isTooLong() {
        long from = since;
        return from != 0 && nanoClock.getAsLong() - from > WITHIN.toNanos();
    }

    /**
     * The error for a client that does not read.
     *
     * @param next what the client should do next
     */
    public static StoreException refusal(String stream, String next) {
        return new StoreException(
                ErrorCode.OVERLOADED,
                stream + ": nothing was read for " + WITHIN.toSeconds()
                        + " s (expected: a client that reads its stream; " + next + ")");
    }
}
