package dev.store.harness;

import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** One TCP connection through a {@link FaultProxy}. It can be delayed, reset or blackholed without affecting the others. */
public final class ProxiedConnection {
    private final Socket client;
    private final Runnable reset;
    private final AtomicLong bytes = new AtomicLong();
    private volatile long activeAtNanos = System.nanoTime();
    private volatile long delayNanos;
    private volatile boolean blackholed;

    ProxiedConnection(Socket client, Runnable reset) {
        this.client = client;
        this.reset = reset;
    }

    /** Delays everything that the client sends from now on. */
    public void delay(Duration by) {
        delayNanos = by.toNanos();
    }

    /** Closes both ends with a reset. */
    public void reset() {
        reset.run();
    }

    /** Drops all data from now on, and keeps both ends open. */
    public void blackhole() {
        blackholed = true;
    }

    /** Counts bytes that were read from one end, and returns their delay in nanoseconds. */
    long recordTransfer(Socket from, int count) {
        if (!from.equals(client)) {
            return 0;
        }
        bytes.addAndGet(count);
        activeAtNanos = System.nanoTime();
        return delayNanos;
    }

    long bytes() {
        return bytes.get();
    }

    boolean wasActive(Duration within) {
        return System.nanoTime() - activeAtNanos < within.toNanos();
    }

    boolean isBlackholed() {
        return blackholed;
    }

    boolean isClosed() {
        return client.isClosed();
    }
}
