package dev.store.server.core.records;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.KeyRange;
import java.util.concurrent.TimeUnit;

/**
 * A lower bound of the current time that does not depend on this member's wall clock: the timestamp of the newest
 * revision that another member stamped, plus the monotonic time since.
 *
 * <p>A clock without a battery may start years ahead, and trusting it would compact all history at once. Ignoring time
 * that no member observed only keeps some history longer.
 */
public final class TrustedClock {
    private static final KeyRange EVERYTHING =
            new KeyRange(ByteString.EMPTY, ByteString.copyFrom(new byte[] {(byte) 0xff}));

    private long creditedMs;
    private long atNanos;
    private boolean begun;

    /**
     * Advances the bound and returns it.
     *
     * @param newestMs the timestamp of the newest revision, in milliseconds since the epoch; 0 if there is none
     * @param ownStamps whether this member's clock currently stamps the revisions
     * @param nanos monotonic time
     * @return milliseconds since the epoch
     */
    public long advance(long newestMs, boolean ownStamps, long nanos) {
        if (begun) {
            long passedMs = TimeUnit.NANOSECONDS.toMillis(nanos - atNanos);
            creditedMs += passedMs;
            // Carry the sub-millisecond remainder over to the next call.
            atNanos += TimeUnit.MILLISECONDS.toNanos(passedMs);
        } else {
            atNanos = nanos;
        }
        if (!begun || !ownStamps) {
            creditedMs = Math.max(creditedMs, newestMs);
        }
        begun = true;
        return creditedMs;
    }

    /** The timestamp of the newest revision; 0 if there is none. */
    public static long newestMs(History history) {
        long newest = history.currentRevision();
        return history.read(newest, newest, EVERYTHING, 1, false).revisions().stream()
                .mapToLong(revision -> revision.events().get(0).atMs())
                .findFirst()
                .orElse(0);
    }
}
