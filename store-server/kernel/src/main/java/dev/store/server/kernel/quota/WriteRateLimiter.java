package dev.store.server.kernel.quota;

/** A fixed-window limiter of writes per second. */
final class WriteRateLimiter {
    private static final long SECOND = 1_000_000_000;

    private long secondBegan;
    private long taken;
    private long takenBefore;

    WriteRateLimiter(long nowNanos) {
        secondBegan = nowNanos;
    }

    /**
     * Acquires the permits for some writes, all or none.
     *
     * @param limit the limit per second; 0 for unlimited
     * @return 0 on success; otherwise the milliseconds until the next window
     */
    synchronized long tryAcquire(long writes, long limit, long nowNanos) {
        advanceWindow(nowNanos);
        if (limit > 0 && taken + writes > limit) {
            return Math.max(1, (secondBegan + SECOND - nowNanos) / 1_000_000);
        }
        taken += writes;
        return 0;
    }

    /** The number of writes in the last complete window. */
    synchronized long lastSecond(long nowNanos) {
        advanceWindow(nowNanos);
        return takenBefore;
    }

    private void advanceWindow(long nowNanos) {
        long seconds = (nowNanos - secondBegan) / SECOND;
        if (seconds > 0) {
            takenBefore = seconds == 1 ? taken : 0;
            taken = 0;
            secondBegan += seconds * SECOND;
        }
    }
}
