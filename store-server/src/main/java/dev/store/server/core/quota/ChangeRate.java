package dev.store.server.core.quota;

/** A fixed-window limiter of writes per second. */
final class ChangeRate {
    private static final long SECOND = 1_000_000_000;

    private long secondBegan;
    private long taken;
    private long takenBefore;

    ChangeRate(long nowNanos) {
        secondBegan = nowNanos;
    }

    /**
     * Takes one.
     *
     * @param most how many there may be in a second; 0 for any number
     * @return 0 if there was one; else how long it takes until there is, in ms
     */
    synchronized long take(long most, long nowNanos) {
        moveOn(nowNanos);
        if (most > 0 && taken >= most) {
            return Math.max(1, (secondBegan + SECOND - nowNanos) / 1_000_000);
        }
        taken++;
        return 0;
    }

    /** How many there were in the last whole second. */
    synchronized long lastSecond(long nowNanos) {
        moveOn(nowNanos);
        return takenBefore;
    }

    private void moveOn(long nowNanos) {
        long seconds = (nowNanos - secondBegan) / SECOND;
        if (seconds > 0) {
            takenBefore = seconds == 1 ? taken : 0;
            taken = 0;
            secondBegan += seconds * SECOND;
        }
    }
}
