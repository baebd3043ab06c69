package dev.store.server.kernel.stream;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Detects a slow consumer: a client that has stopped reading its stream. The last responses stay in memory for that
 * client alone, so the stream is closed if it stays blocked too long while more data is pending.
 */
public final class SlowConsumerDetector {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final LongSupplier nanoClock;
    /** When the stream became blocked; 0 while it is writable. */
    private volatile long since;

    public SlowConsumerDetector(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Records whether the connection is writable. */
    public void update(boolean writable) {
        if (writable) {
            since = 0;
        } else if (since == 0) {
            // Avoid 0, which means writable.
            since = nanoClock.getAsLong() | 1;
        }
    }

    /** Whether the stream has been blocked too long, and must be closed with {@link #error}. */
    public boolean hasTimedOut() {
        long from = since;
        return from != 0 && nanoClock.getAsLong() - from > TIMEOUT.toNanos();
    }

    /**
     * The error for a client that does not read.
     *
     * @param next what the client should do next
     */
    public static StoreException error(String stream, String next) {
        return new StoreException(
                ErrorCode.OVERLOADED,
                stream + ": nothing was read for " + TIMEOUT.toSeconds()
                        + " s (expected: a client that reads its stream; " + next + ")");
    }
}
