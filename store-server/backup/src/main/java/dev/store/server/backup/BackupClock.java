package dev.store.server.backup;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** The clocks of the backup. Only names and reports use the wall clock; everything that is due follows the monotonic one. */
interface BackupClock {

    BackupClock SYSTEM = new BackupClock() {};

    default long millis() {
        return System.currentTimeMillis();
    }

    default long nanos() {
        return System.nanoTime();
    }

    /** May return early. */
    default void pause(Duration time) {
        LockSupport.parkNanos(time.toNanos());
    }

    default long after(Duration delay) {
        return nanos() + delay.toNanos();
    }

    default Duration since(long startNanos) {
        return Duration.ofNanos(nanos() - startNanos);
    }

    default boolean isPast(long deadlineNanos) {
        return nanos() - deadlineNanos >= 0;
    }
}
